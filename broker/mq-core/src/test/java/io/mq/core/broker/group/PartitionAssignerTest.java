package io.mq.core.broker.group;

import static io.mq.core.state.TransactionCommandMix.header;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.shard.Barriers;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.command.transaction.TransactionParts.OffsetPart;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.journal.Journal;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionAssignerTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void assignmentWaitsForAPreparedOffset(boolean isDiskFull) throws IOException {
        try (ShardDataFixture fixture = ShardDataFixture.ofShard(0)) {
            Journal journal = fixture.data().journal();
            journal.submit(new RaiseLevelCommand(FeatureLevels.NEWEST)).join();
            Topic topic = journal.submit(new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, Instant.EPOCH))
                    .join()
                    .topic();
            OffsetPart offset =
                    new OffsetPart("g", topic.partition(0), 0, "", OptionalLong.empty(), OptionalLong.empty());
            journal.submit(new PrepareCommand(
                            header(1), 0, new TransactionParts(List.of(), List.of(), List.of(offset))))
                    .join();
            AtomicInteger attempts = new AtomicInteger();
            Journal decidingAtRetry = submitting(command -> {
                if (attempts.incrementAndGet() == 2) {
                    journal.submit(new DecideCommand("t1", true, false, 0)).join();
                }
                return isDiskFull
                        ? CompletableFuture.failedFuture(BrokerException.of(Reason.DISK_FULL, "full"))
                        : journal.submit(command);
            });
            Shards shards = new Shards(
                    List.of(new Shard(0, fixture.data(), decidingAtRetry, Leadership.ALONE, new Barriers(journal))),
                    false);
            ConsumerAdmission admission = new ConsumerAdmission(shards, System::nanoTime);
            // A node that always leads has no subscriptions to end.
            admission.watchLeadership(null);
            PartitionAssigner assigner = new PartitionAssigner(shards, admission);

            assertThat(assigner.assign("g", topic, 0, 0).join()).isOne();
            assertThat(attempts).hasValue(2);
        }
    }

    /** Returns a journal that supports only {@code submit}. */
    private static Journal submitting(Function<Command<?>, CompletableFuture<?>> submit) {
        return (Journal) Proxy.newProxyInstance(
                Journal.class.getClassLoader(),
                new Class<?>[] {Journal.class},
                (proxy, method, arguments) -> submit.apply((Command<?>) arguments[0]));
    }
}
