package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.Command;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.DiskFullException;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Operation;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates a full disk at each point of a workload in turn, and then frees space again. */
class DiskFullTest {

    private static final int MESSAGES = 150;
    private static final int AFTER_FULL = 12;

    /** A shard and the messages that it has acknowledged. */
    private static final class ShardRun {

        private final SimulatedDisk disk = new SimulatedDisk();
        private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();
        private final List<String> acknowledged = new ArrayList<>();
        private final ShardDataFixture fixture = ShardDataFixture.open(disk, store);
        private final Topic topic;
        private long committed;
        private int refused;

        ShardRun() {
            topic = fixture.data()
                    .journal()
                    .submit(new CreateTopicCommand(
                            "t", 1, TopicConfig.DEFAULTS, ShardDataFixture.SEGMENT_BYTES, ShardDataFixture.NOW))
                    .join()
                    .topic();
        }

        long usedBytes() {
            return Long.MAX_VALUE - disk.usableBytes(ShardDataFixture.ROOT);
        }

        boolean trySubmit(Command<?> command) {
            try {
                fixture.data().journal().submit(command).join();
                return true;
            } catch (CompletionException e) {
                assertThat(((BrokerException) e.getCause()).reason()).isEqualTo(Reason.DISK_FULL);
                assertThat(((BrokerException) e.getCause()).retryAfter()).isPresent();
                refused++;
                return false;
            }
        }

        void publish(int number) {
            String payload = "m" + number + " " + "x".repeat(number * 37 % 900);
            if (trySubmit(ShardDataFixture.append(topic.partition(0), payload))) {
                acknowledged.add(payload);
            }
        }

        void commitAll() {
            long offset = acknowledged.size();
            if (trySubmit(new CommitOffsetCommand("g", topic.partition(0), offset, "", ShardDataFixture.NOW))) {
                committed = offset;
            }
        }

        /** Publishes and commits, with periodic checkpoints, and stops soon after the first rejected request. */
        void run() throws IOException {
            int stopAt = MESSAGES;
            for (int i = 0; i < stopAt; i++) {
                publish(i);
                if (i % 10 == 9) {
                    commitAll();
                }
                if (i % 40 == 39) {
                    fixture.data().checkpoint();
                }
                if (refused == 1) {
                    stopAt = Math.min(MESSAGES, i + AFTER_FULL);
                }
            }
        }

        void assertFoundAfter(Survival survival, String when) {
            SimulatedDisk found = disk.afterPowerCut(survival, new Random(1));
            try (ShardDataFixture recovered = ShardDataFixture.open(found, new InMemoryCheckpointStore(store.load()))) {
                assertComplete(recovered, when);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        void assertComplete(ShardDataFixture data, String when) {
            assertThat(ShardDataFixture.payloads(data.log(topic.partition(0))))
                    .as(when)
                    .isEqualTo(acknowledged);
            assertThat(data.data().state().offsets().find("g", topic.partition(0)))
                    .as(when)
                    .hasValueSatisfying(offset -> assertThat(offset.offset()).isEqualTo(committed));
        }
    }

    private static Set<Long> diskUsageAtEachOperation() throws IOException {
        Set<Long> sizes = new TreeSet<>();
        ShardRun shardRun = new ShardRun();
        shardRun.disk.setHook((operation, path) -> sizes.add(shardRun.usedBytes()));
        shardRun.run();
        shardRun.fixture.close();
        return sizes;
    }

    @Test
    @Tag("slow")
    void recoversFromFullDiskAtAnyWriteWithoutLosingAcknowledgedData() throws IOException {
        int stalls = 0;
        int refusals = 0;
        Set<Long> sizes = diskUsageAtEachOperation();
        assertThat(sizes).hasSizeGreaterThan(MESSAGES);
        for (long size : sizes) {
            String when = "disk full at %d bytes".formatted(size);
            ShardRun shardRun = new ShardRun();
            shardRun.disk.setCapacity(size);
            shardRun.run();
            stalls += shardRun.fixture.data().state().isStalled() ? 1 : 0;
            refusals += shardRun.refused;
            assertThat(shardRun.fixture.data().journal().isHealthy()).as(when).isTrue();
            shardRun.commitAll();
            shardRun.assertFoundAfter(Survival.NOTHING, when + ", then a power cut");
            shardRun.disk.setCapacity(Long.MAX_VALUE);
            shardRun.publish(MESSAGES);
            shardRun.commitAll();
            shardRun.assertComplete(shardRun.fixture, when + ", then room again");
            assertThat(shardRun.fixture.data().checkpoint()).as(when).isTrue();
            shardRun.publish(MESSAGES + 1);
            shardRun.commitAll();
            shardRun.assertFoundAfter(Survival.NOTHING, when + ", then room again, then a power cut");
            shardRun.fixture.close();
        }
        assertThat(stalls).as("runs with stalled segment writes").isGreaterThan(10);
        assertThat(refusals).as("refused commands").isGreaterThan(100);
    }

    @Test
    void recoversFromFullDiskAtFileCreationWithoutLosingAcknowledgedData() throws IOException {
        for (int n = 1; n <= 20; n++) {
            ShardRun shardRun = new ShardRun();
            int[] creations = {n};
            shardRun.disk.setHook((operation, path) -> {
                if (operation == Operation.CREATE && --creations[0] <= 0) {
                    throw new DiskFullException(path, new IOException("No space left on device"));
                }
            });
            shardRun.run();
            String when = "no room from creation %d on".formatted(n);
            shardRun.assertFoundAfter(Survival.NOTHING, when);
            shardRun.disk.setHook((operation, path) -> {});
            shardRun.publish(MESSAGES);
            shardRun.commitAll();
            shardRun.assertComplete(shardRun.fixture, when);
            shardRun.fixture.close();
        }
    }

    @Test
    void offsetCommitsSucceedWhileSegmentWritesAreStalled() throws IOException {
        ShardRun shardRun = new ShardRun();
        shardRun.publish(0);
        shardRun.disk.setCapacity(shardRun.usedBytes());
        shardRun.publish(1);
        assertThat(shardRun.fixture.data().state().isStalled()).isTrue();
        shardRun.commitAll();
        assertThat(shardRun.refused).isZero();
        assertThat(shardRun.committed).isEqualTo(2);
        shardRun.fixture.close();
    }
}
