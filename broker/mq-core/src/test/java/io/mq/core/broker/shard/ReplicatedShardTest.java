package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Seeds;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.checkpoint.IncomingRaftSnapshot;
import io.mq.core.checkpoint.OutgoingSnapshot;
import io.mq.core.checkpoint.RaftSnapshotTransfer;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Operation;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.journal.SimulatedRaftLog;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs three replicas of a shard on a simulated Raft log, with random events: leader changes, lagging replicas,
 * checkpoints, snapshot installations, lost disks and power failures. A producer retries unacknowledged batches. At the
 * end, all replicas must have identical segments that contain each acknowledged message exactly once.
 */
@Tag("slow")
class ReplicatedShardTest {

    private static final RaftJournalConfig CONFIG = new RaftJournalConfig(32 << 10, 8 << 10, 1 << 20, 4);
    private static final int REPLICAS = 3;
    private static final int STEPS = 12;
    private static final int RECORDS_EACH_STEP = 12;
    private static final int SEEDS = 2000;

    /** The data that survived a power failure. */
    private record Remains(SimulatedDisk disk, StateImage checkpoint) {}

    private static final class Replica {

        private final SimulatedRaftLog log;

        /** All operations on this replica's disks. */
        private final List<String> trace = Collections.synchronizedList(new ArrayList<>());

        private SimulatedDisk disk;
        private InMemoryCheckpointStore store;
        private ShardDataFixture fixture;
        private SimulatedRaftLog.Member member;

        Replica(SimulatedRaftLog log) {
            this.log = log;
            start(new Remains(new SimulatedDisk(), StateImage.EMPTY));
        }

        private void start(Remains remains) {
            disk = remains.disk;
            disk.setHook(this::record);
            store = new InMemoryCheckpointStore(remains.checkpoint);
            RaftJournalSource journals = new RaftJournalSource(
                    CONFIG,
                    JournalListener.NONE,
                    checkpoint -> replica -> member = log.join(replica, checkpoint),
                    ReusedThreads::newThread);
            fixture = ShardDataFixture.open(disk, store, journals);
        }

        private void record(Operation operation, Path path) {
            trace.add(operation + " " + path);
        }

        /** An action that writes to the disk. */
        private interface Work {
            void run() throws IOException;
        }

        void losePowerWhileApplying(Random random) throws IOException {
            losePowerWhile(40, random, () -> {
                member.deliver(1 + random.nextInt(20));
                fixture.data().checkpoint();
            });
        }

        void losePowerWhileInstalling(Replica other, Random random) throws IOException {
            losePowerWhile(120, random, () -> install(other, random));
        }

        /** Loses power at a random disk operation during the work, or after the work. */
        private void losePowerWhile(int operationsMax, Random random, Work work) throws IOException {
            int[] operations = {random.nextInt(operationsMax)};
            Remains[] remains = new Remains[1];
            disk.setHook((operation, path) -> {
                record(operation, path);
                if (operations[0]-- == 0) {
                    remains[0] = remains(random);
                }
            });
            work.run();
            disk.setHook(this::record);
            if (remains[0] == null) {
                remains[0] = remains(random);
            }
            fixture.close();
            start(remains[0]);
        }

        private Remains remains(Random random) {
            return new Remains(disk.afterPowerCut(Survival.SOME, random), store.load());
        }

        /** Installs the other replica's last checkpoint as a snapshot, if it is ahead of this replica. */
        void install(Replica other, Random random) throws IOException {
            try (OutgoingSnapshot sent = other.fixture.data().checkpointer().openSnapshot()) {
                IncomingRaftSnapshot received = fetch(sent, random);
                if (random.nextBoolean()) {
                    // Take a checkpoint on the sender and fetch again, to check that a checkpoint does not delete the
                    // files of an open snapshot.
                    other.fixture.data().checkpoint();
                    received = fetch(sent, random);
                }
                LogPosition installed = installOrFetchAgain(sent, received, random);
                if (random.nextBoolean()) {
                    member.skipTo(installed);
                }
            }
        }

        private IncomingRaftSnapshot fetch(OutgoingSnapshot sent, Random random) throws IOException {
            return RaftSnapshotTransfer.fetch(sent, RaftSnapshotTransfer.beginReusing(sent, fixture), random);
        }

        /**
         * Installs a snapshot, and fetches it again if it is corrupt. A fetch reuses the files of an earlier attempt,
         * which a power failure may have left incomplete.
         */
        private LogPosition installOrFetchAgain(OutgoingSnapshot sent, IncomingRaftSnapshot received, Random random)
                throws IOException {
            try {
                return fixture.data().install(received, member.replica());
            } catch (CorruptFileException e) {
                IncomingRaftSnapshot again = fetch(sent, random);
                return fixture.data().install(again, member.replica());
            }
        }

        /** Simulates the loss of this replica's disk by restarting the replica on an empty disk. */
        void loseEverything() throws IOException {
            fixture.close();
            start(new Remains(new SimulatedDisk(), StateImage.EMPTY));
        }

        /**
         * Takes a checkpoint and returns the segment files of all existing topics. Segments of deleted topics are
         * excluded, because they may stay on disk until the next start.
         */
        Map<Path, ByteBuffer> segments() throws IOException {
            fixture.data().checkpoint();
            for (SegmentLog log : fixture.data().state().logs().all()) {
                log.deleteObsolete();
            }
            Map<Path, ByteBuffer> segments = new TreeMap<>();
            for (Path file : disk.files()) {
                if (file.toString().contains("/shards/") && isOfATopic(file)) {
                    segments.put(file, ByteBuffer.wrap(disk.content(file)));
                }
            }
            return segments;
        }

        private boolean isOfATopic(Path file) {
            return fixture.data().state().catalog().topics().stream()
                            .anyMatch(topic -> file.toString().contains("/%s-%d/".formatted(topic.name(), topic.id())))
                    && file.toString().endsWith(".log");
        }
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES) // Takes several minutes on a busy machine.
    void replicasAreIdenticalAndContainAllAcknowledgedData() throws Exception {
        Seeds.forEachInParallel(SEEDS, random -> {
            var _ = run(random);
        });
    }

    /** A run must be deterministic, or a failure could not be reproduced from its seed. */
    @Test
    void sameSeedProducesSameRun() {
        Seeds.forEach(5, random -> {
            long seed = random.nextLong();
            assertThat(run(new Random(seed))).isEqualTo(run(new Random(seed)));
        });
    }

    /** Returns the disk operations of each replica. */
    private static List<List<String>> run(Random random) throws Exception {
        SimulatedRaftLog log = new SimulatedRaftLog();
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < REPLICAS; i++) {
            replicas.add(new Replica(log));
        }
        try {
            Workload workload = new Workload(random.nextLong());
            Replica leader = replicas.get(0);
            leader.member.lead();
            leader.fixture
                    .data()
                    .journal()
                    .submit(new RaiseLevelCommand(FeatureLevels.NEWEST))
                    .join();
            for (int step = 1; step <= STEPS; step++) {
                workload.run(leader.fixture, step * RECORDS_EACH_STEP);
                boolean isInDoubt = random.nextInt(3) == 0;
                boolean isCommitted = random.nextBoolean();
                if (isInDoubt) {
                    workload.publishUnanswered(leader.fixture, () -> log.leaveInDoubt(isCommitted));
                }
                for (Replica replica : replicas) {
                    if (replica != leader) {
                        disturb(replica, leader, random);
                    }
                }
                if (random.nextInt(3) == 0) {
                    if (random.nextBoolean()) {
                        leader.losePowerWhileApplying(random);
                    }
                    leader = replicas.get(random.nextInt(REPLICAS));
                    leader.member.lead();
                }
                if (isInDoubt) {
                    assertThat(workload.retry(leader.fixture))
                            .as("whether the next leader knows the batch")
                            .isEqualTo(isCommitted);
                }
            }
            for (Replica replica : replicas) {
                replica.member.deliver(Integer.MAX_VALUE);
                workload.verify(replica.fixture, () -> "replica " + replicas.indexOf(replica));
            }
            Map<Path, ByteBuffer> segments = replicas.get(0).segments();
            assertThat(segments).isNotEmpty();
            for (Replica replica : replicas) {
                assertThat(replica.fixture.data().state().checksum().samples().lastEntry())
                        .as("checksum of replica %d", replicas.indexOf(replica))
                        .isNotNull()
                        .isEqualTo(leader.fixture
                                .data()
                                .state()
                                .checksum()
                                .samples()
                                .lastEntry());
                assertThat(differences(segments, replica.segments()))
                        .as("segments of replica %d that differ from the first one's", replicas.indexOf(replica))
                        .isEmpty();
            }
            return replicas.stream().map(replica -> List.copyOf(replica.trace)).toList();
        } finally {
            for (Replica replica : replicas) {
                replica.fixture.close();
            }
        }
    }

    private static List<String> differences(Map<Path, ByteBuffer> expected, Map<Path, ByteBuffer> found) {
        Set<Path> all = new TreeSet<>(expected.keySet());
        all.addAll(found.keySet());
        List<String> differences = new ArrayList<>();
        for (Path file : all) {
            ByteBuffer left = expected.get(file);
            ByteBuffer right = found.get(file);
            if (left == null || right == null) {
                differences.add("%s is missing %s".formatted(file, left == null ? "there" : "here"));
            } else if (!left.equals(right)) {
                differences.add("%s of %d and %d bytes, from %d on"
                        .formatted(file, left.limit(), right.limit(), left.mismatch(right)));
            }
        }
        return differences;
    }

    private static void disturb(Replica replica, Replica leader, Random random) throws IOException {
        switch (random.nextInt(7)) {
            case 0 -> replica.member.deliver(random.nextInt(30));
            case 1 -> replica.fixture.data().checkpoint();
            case 2 -> replica.losePowerWhileApplying(random);
            case 3 -> replica.install(leader, random);
            case 4 -> replica.losePowerWhileInstalling(leader, random);
            case 5 -> {
                replica.loseEverything();
                replica.install(leader, random);
            }
            default -> {
                // Deliver nothing, so that the replica falls behind.
            }
        }
    }
}
