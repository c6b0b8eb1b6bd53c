package io.mq.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.Topic;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests seeks while the group's members are consuming. */
class GroupMoveTest {

    private final ManualExecutor executor = new ManualExecutor();
    private final DeliveryFixture fixture = new DeliveryFixture(executor);
    private final RecordingSubscriber subscriber = new RecordingSubscriber(0);
    private Topic topic;
    private Subscription subscription;

    @BeforeEach
    void joinAndTakeFive() {
        topic = fixture.create("t", 2);
        fixture.publish(topic, 0, "a", "b", "c", "d", "e");
        subscription = fixture.join("g", "c1", topic, subscriber);
        take(5);
    }

    private void take(int messages) {
        subscriber.grant(messages);
        subscription.resume();
        executor.runAll();
    }

    private void seek(long offset) {
        fixture.seek("g", topic, 0, offset);
        executor.runAll();
    }

    private Reason refusalOfCommit(long offset) {
        return catchThrowableOfType(
                        BrokerException.class,
                        () -> fixture.subscriptions().requireNotFenced("g", topic.partition(0), offset))
                .reason();
    }

    private void assertCommitIsAccepted(long offset) {
        assertThatCode(() -> fixture.subscriptions().requireNotFenced("g", topic.partition(0), offset))
                .doesNotThrowAnyException();
    }

    @Test
    void backwardSeekRedeliversFromNewOffset() {
        seek(3);
        take(10);
        assertThat(subscriber.payloads()).containsExactly("a", "b", "c", "d", "e", "d", "e");
        assertThat(subscriber.deliveries()).last().extracting(Delivery::attempt).isEqualTo(2);
        fixture.publish(topic, 0, "f");
        executor.runAll();
        assertThat(subscriber.offsets()).containsExactly(0L, 1L, 2L, 3L, 4L, 3L, 4L, 5L);
    }

    @Test
    void forwardSeekSkipsToNewOffset() {
        fixture.publish(topic, 0, "f", "g", "h");
        seek(7);
        take(10);
        assertThat(subscriber.payloads()).containsExactly("a", "b", "c", "d", "e", "h");
    }

    @Test
    void seekDoesNotAffectOtherPartitions() {
        fixture.publish(topic, 1, "x");
        take(1);
        seek(4);
        take(10);
        assertThat(subscriber.payloads()).containsExactly("a", "b", "c", "d", "e", "x", "e");
    }

    @Test
    void seekDoesNotAffectOtherGroups() {
        RecordingSubscriber other = RecordingSubscriber.unlimited();
        fixture.join("other", "c1", topic, other);
        executor.runAll();
        seek(0);
        assertThat(other.payloads()).containsExactly("a", "b", "c", "d", "e");
    }

    @Test
    void groupWithoutMembersBeginsAtTheNewOffset() {
        subscription.cancel();
        executor.runAll();
        seek(2);
        RecordingSubscriber next = RecordingSubscriber.unlimited();
        fixture.join("g", "c2", topic, next);
        executor.runAll();
        assertThat(next.payloads()).containsExactly("c", "d", "e");
    }

    @Test
    void laterSeekOverridesPendingSeek() {
        fixture.seek("g", topic, 0, 0);
        fixture.seek("g", topic, 0, 4);
        executor.runAll();
        take(10);
        assertThat(subscriber.payloads()).containsExactly("a", "b", "c", "d", "e", "e");
    }

    @Test
    void commitAfterSeekIsFencedUntilOffsetIsRedelivered() {
        seek(1);
        assertThat(refusalOfCommit(5)).isEqualTo(Reason.COMMIT_FENCED);
        assertThat(refusalOfCommit(2)).isEqualTo(Reason.COMMIT_FENCED);
        assertCommitIsAccepted(1);
        take(2);
        assertCommitIsAccepted(3);
        assertThat(refusalOfCommit(4)).isEqualTo(Reason.COMMIT_FENCED);
        take(2);
        assertCommitIsAccepted(5);
    }

    @Test
    void commitIsFencedBeforeMemberProcessesSeek() {
        fixture.seek("g", topic, 0, 1);
        assertThat(refusalOfCommit(5)).isEqualTo(Reason.COMMIT_FENCED);
    }

    @Test
    void commitStaysFencedAfterMemberLeaves() {
        seek(1);
        take(1);
        assertCommitIsAccepted(2);
        subscription.cancel();
        executor.runAll();
        assertThat(refusalOfCommit(5)).isEqualTo(Reason.COMMIT_FENCED);
        assertCommitIsAccepted(2);
    }

    @Test
    void fencedCommitErrorReportsHighestAllowedOffset() {
        seek(1);
        take(2);
        BrokerException refusal = catchThrowableOfType(
                BrokerException.class, () -> fixture.subscriptions().requireNotFenced("g", topic.partition(0), 5));
        assertThat(refusal).hasMessageContaining("offset 5").hasMessageContaining("up to 2");
        assertThat(refusal.metadata()).containsEntry("position", "3");
    }

    @Test
    void commitIsNotFencedBeyondOldLogEndOrAfterSeekToEnd() {
        seek(1);
        assertCommitIsAccepted(6);
        seek(5);
        assertCommitIsAccepted(5);
    }

    @Test
    void commitsOfOtherGroupsAndPartitionsAreNotFenced() {
        seek(1);
        assertThatCode(() -> {
                    fixture.subscriptions().requireNotFenced("other", topic.partition(0), 5);
                    fixture.subscriptions().requireNotFenced("g", topic.partition(1), 5);
                })
                .doesNotThrowAnyException();
    }

    @Test
    void topicDeletionRemovesFence() {
        seek(1);
        fixture.delete(topic);
        assertCommitIsAccepted(5);
    }
}
