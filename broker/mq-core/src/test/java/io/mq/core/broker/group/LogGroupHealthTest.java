package io.mq.core.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record.Header;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.group.GroupDescription.GroupPartition;
import io.mq.core.broker.transaction.RequestId;
import io.mq.core.broker.transaction.TransactionRequest;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.Subscription;
import io.mq.core.message.Due;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.Expiry;
import io.mq.core.overview.Attention;
import io.mq.core.overview.GroupSample;
import io.mq.core.overview.Sample;
import io.mq.core.overview.Stall;
import io.mq.core.overview.Stall.Cause;
import io.mq.core.queue.Trims;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the stalls, the lag and the member count of log groups. */
class LogGroupHealthTest {
    private static final Header WANTED = new Header("wanted", "true");
    private static final Header OTHER = new Header("wanted", "false");

    private final KnownLeadership leadership = new KnownLeadership();
    private BrokerFixture fixture;

    @BeforeEach
    void start(@TempDir Path directory) {
        leadership.update(true, Optional.empty());
        fixture = new BrokerFixture(directory).ledBy(leadership);
        fixture.start();
        fixture.create("t", 2);
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private void publish(int partition, int count, Header header) {
        RecordBatch batch = RecordBatch.of(Collections.nCopies(count, Records.record("k", "m", header)));
        fixture.broker()
                .batchPublisher()
                .publish("t", OptionalInt.of(partition), batch, Optional.empty(), Due.NOW)
                .join();
    }

    private void join() {
        fixture.join("g", "c", "t", RecordingSubscriber.unlimited());
        await().until(() ->
                describe().partitions().stream().allMatch(each -> each.owner().isPresent()));
    }

    private void commit(int partition, long offset) {
        fixture.broker().groups().commit("g", "t", partition, offset, "").join();
    }

    private void filter(String text) {
        fixture.broker()
                .groups()
                .configurer()
                .alter("g", new GroupChange().filter(text).build())
                .join();
    }

    private GroupDescription describe() {
        return fixture.broker().groups().describe("g");
    }

    private Sample sample() {
        return fixture.broker().sampler().current().join();
    }

    /** Samples every 30 s for three minutes, as a node does when no client asks. */
    private List<Stall> stallsAfterRounds(IntConsumer work) {
        for (int round = 1; round <= 6; round++) {
            fixture.passTime(Duration.ofSeconds(30));
            fixture.passNanoTime(Duration.ofSeconds(30));
            work.accept(round);
            fixture.broker().groups().refreshStatistics(Set.of("g")).join();
            sample();
        }
        return describe().stalls();
    }

    private void awaitLag(long messages) {
        await().until(() -> sample().groups().get(0).lag().messages() == messages);
    }

    @Test
    void memberThatCommitsNothingStallsItsGroupUntilItCommits() {
        join();
        publish(0, 5, WANTED);
        publish(1, 2, WANTED);

        assertThat(stallsAfterRounds(round -> {}))
                .singleElement()
                .returns("member 'c' commits nothing, starting at message 0:0 of topic 't'", Stall::description)
                .returns(7L, Stall::messages);
        assertThat(sample().groups().get(0).state()).isEqualTo(GroupSample.State.STALLED);
        assertThat(describe().restrictedTo(topic -> false).stalls()).isEmpty();

        commit(0, 1);
        commit(1, 1);
        assertThat(describe().stalls()).isEmpty();
    }

    @Test
    void partitionThatStandsWhileOthersKeepUpIsNamed() {
        join();
        publish(1, 5, WANTED);
        commit(1, 3);

        assertThat(stallsAfterRounds(round -> {
                    publish(0, 1, WANTED);
                    commit(0, round);
                }))
                .singleElement()
                .returns(Cause.PARTITION_STUCK, Stall::cause)
                .returns(1, Stall::partition)
                .returns(3L, Stall::offset);
    }

    @Test
    void oldBacklogThatIsReadOnePartitionAtATimeIsNoStall() {
        join();
        publish(0, 100, WANTED);
        publish(1, 100, WANTED);
        fixture.passTime(Duration.ofDays(1));

        assertThat(stallsAfterRounds(round -> commit(0, round))).isEmpty();
    }

    @Test
    void idleTimeDoesNotCount() {
        join();
        assertThat(stallsAfterRounds(round -> {})).isEmpty();
        publish(0, 1, WANTED);

        assertThat(describe().stalls()).isEmpty();
    }

    @Test
    void timeBeforeRestartOrWithoutMembersDoesNotCount() throws IOException {
        join();
        publish(0, 1, WANTED);
        assertThat(stallsAfterRounds(round -> {})).isNotEmpty();
        fixture.restart();
        assertThat(stallsAfterRounds(round -> {})).isEmpty();
        join();

        assertThat(describe().stalls()).isEmpty();
    }

    @Test
    void timeBeforeFailoverDoesNotCount() {
        join();
        publish(0, 1, WANTED);
        assertThat(stallsAfterRounds(round -> {})).isNotEmpty();

        leadership.update(false, Optional.empty());
        assertThat(describe().stalls()).isEmpty();
        await().until(() -> describe().members().isEmpty());
        leadership.update(true, Optional.empty());
        join();

        assertThat(describe().stalls()).isEmpty();
    }

    @Test
    void expiredMessagesAreNoStall() {
        join();
        publish(0, 3, new Header(Expiry.HEADER, "1000"));

        assertThat(stallsAfterRounds(round -> {})).isEmpty();
    }

    @Test
    void filteredGroupThatHasReadEverythingHasNoLagEvenAfterRestart() throws IOException {
        filter("wanted = 'true'");
        join();
        publish(0, 1, WANTED);
        publish(0, 3000, OTHER);
        publish(1, 10, OTHER);
        awaitLag(3001);
        commit(0, 1);
        awaitLag(0);

        assertThat(stallsAfterRounds(round -> publish(1, 1, OTHER))).isEmpty();
        fixture.restart();
        awaitLag(0);
        assertThat(new Attention(sample()).concerns())
                .noneMatch(each -> each.subject().group().isPresent());
    }

    @Test
    void lagOfFilteredGroupFollowsMatchesSeeksAndFilterChanges() {
        filter("wanted = 'true'");
        join();
        publish(0, 10, OTHER);
        publish(0, 1, WANTED);
        awaitLag(1);
        assertThat(stallsAfterRounds(round -> {})).extracting(Stall::offset).containsExactly(10L);
        commit(0, 11);
        awaitLag(0);

        fixture.broker()
                .groups()
                .seek(new SeekRequest("g", "t", OptionalInt.empty(), StartPosition.EARLIEST, false))
                .join();
        awaitLag(1);
        filter("");
        assertThat(describe().lag()).isEqualTo(11);
    }

    @Test
    void consumerOfTwoTopicsIsOneMember() {
        fixture.create("u", 1);
        join();
        fixture.join("g", "c", "u", RecordingSubscriber.unlimited());

        assertThat(describe().members()).hasSize(2);
        assertThat(describe().memberCount()).isOne();
    }

    @Test
    void stallLastsWhileTheLogStartOvertakesTheGroup() {
        join();
        publish(0, 5, WANTED);
        assertThat(stallsAfterRounds(round -> {})).isNotEmpty();

        fixture.broker()
                .queues()
                .purges()
                .trim("t", OptionalInt.of(0), new StartPosition.AtOffset(2), Trims.NOW)
                .join();
        // The first call may only join a scan that began before the trim.
        fixture.broker().groups().refreshStatistics(Set.of("g")).join();
        fixture.broker().groups().refreshStatistics(Set.of("g")).join();

        assertThat(describe().stalls()).extracting(Stall::offset).containsExactly(2L);
    }

    @Test
    void preparedOffsetIsNamedAsTheCause() {
        join();
        publish(0, 5, WANTED);
        TransactionRequest.Offset offset =
                new TransactionRequest.Offset("t", "g", 0, 1, OptionalLong.empty(), OptionalLong.empty(), "");
        TransactionRequest request =
                new TransactionRequest(Optional.of(new RequestId(1, 1)), List.of(), List.of(), List.of(offset));
        fixture.broker().transactions().prepare("", "1:ab:cd", request).join();

        assertThat(stallsAfterRounds(round -> {})).extracting(Stall::cause).containsExactly(Cause.PREPARED_TRANSACTION);
    }

    @Test
    void partitionBetweenTwoOwnersBlamesNoMember() {
        join();
        publish(0, 5, WANTED);
        assertThat(stallsAfterRounds(round -> {})).isNotEmpty();
        GroupPartition unowned = new GroupPartition(
                "t", 0, OptionalLong.of(0), "", Optional.empty(), 5, 5, Optional.empty(), OptionalLong.empty());
        GroupDescription rebalancing = new GroupDescription(
                "g",
                describe().members(),
                List.of(unowned),
                List.of(),
                GroupSettings.DEFAULTS,
                Optional.empty(),
                List.of(),
                List.of(),
                "g");

        assertThat(fixture.broker().groups().withStalls(rebalancing).stalls())
                .singleElement()
                .returns(Cause.UNASSIGNED, Stall::cause)
                .returns("", Stall::consumerId);
    }

    private void joinAndLeave() {
        Subscription subscription = fixture.join("g", "c", "t", RecordingSubscriber.unlimited());
        subscription.cancel();
        await().until(() -> describe().members().isEmpty());
    }

    @Test
    void crashLoopIsAStallUntilTheConsumerStaysAway() {
        publish(0, 5, WANTED);
        commit(0, 3);

        assertThat(stallsAfterRounds(round -> {
                    joinAndLeave();
                    publish(1, 3, WANTED);
                    commit(1, round);
                }))
                .singleElement()
                .returns(Cause.RECONNECTING, Stall::cause)
                .returns(3L, Stall::offset);
        assertThat(describe().stalls().get(0).advice("g")).contains("restart", "mq group seek g t -p 0 --to 4");
        assertThat(stallsAfterRounds(round -> {})).isEmpty();
    }

    @Test
    void shortLivedConsumersThatCommitAreNoStall() {
        publish(0, 50, WANTED);
        commit(0, 0);

        assertThat(stallsAfterRounds(round -> {
                    joinAndLeave();
                    commit(0, round);
                }))
                .isEmpty();
    }

    @Test
    void skippedMessagesDoNotCountAsConsumed() {
        filter("wanted = 'true'");
        commit(0, 0);
        publish(0, 10, OTHER);
        publish(0, 1, WANTED);
        awaitLag(1);

        assertThat(sample().groups().get(0).partitions())
                .allMatch(each -> each.now().consumed() == 0);
    }
}
