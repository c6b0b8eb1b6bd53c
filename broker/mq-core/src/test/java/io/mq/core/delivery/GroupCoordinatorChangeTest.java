package io.mq.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a group whose coordinator changes, or that briefly has two coordinators. */
class GroupCoordinatorChangeTest {

    private final ManualExecutor executor = new ManualExecutor();
    private final DeliveryFixture fixture = new DeliveryFixture(executor);
    private final Subscriptions former = fixture.formerCoordinator();
    private final Subscriptions coordinator = fixture.subscriptions();
    private final Topic topic = fixture.create("t", 2);

    private static final class Member implements Assignee {

        /** The generation of each assigned partition. */
        private final Map<Integer, Long> held = new HashMap<>();

        private BrokerException end;

        @Override
        public void assigned(SubscriberAssignment assignment) {
            held.put(assignment.partition().partition(), assignment.generation());
        }

        @Override
        public void revoked(Topic topic, PartitionId partition, long generation, Runnable onReleased) {
            held.remove(partition.partition());
            onReleased.run();
        }

        @Override
        public void end(BrokerException reason) {
            end = reason;
        }
    }

    private static SubscribeRequest request(String id) {
        return new SubscribeRequest("t", "g", id, "test", OptionalInt.empty(), StartPosition.EARLIEST);
    }

    private Member join(Subscriptions node, String id, Optional<DeliveryRole.Rejoin> rejoin) {
        Member member = new Member();
        node.subscribe(request(id).with(new DeliveryRole.Assigning(rejoin)), member);
        executor.runAll();
        return member;
    }

    private Member join(Subscriptions node, String id) {
        return join(node, id, Optional.empty());
    }

    private Member rejoin(String id, Member before) {
        return join(coordinator, id, Optional.of(new DeliveryRole.Rejoin(before.held, true)));
    }

    private RecordingSubscriber startFetching(Member member) {
        RecordingSubscriber subscriber = RecordingSubscriber.unlimited();
        FetchSession fetchSession = coordinator.openFetchSession(
                request("any"), OptionalInt.empty(), subscriber, () -> CompletableFuture.completedFuture(null));
        member.held.forEach((partition, generation) ->
                fetchSession.start(new FetchSession.PartitionFetch(partition, generation, 0, List.of(), next -> {})));
        executor.runAll();
        return subscriber;
    }

    private long commit(Member member, long offset) {
        return fixture.apply(new CommitOffsetCommand(
                        "g", topic.partition(0), offset, "", DeliveryFixture.NOW, OptionalLong.of(member.held.get(0))))
                .offset();
    }

    @Test
    void membersKeepTheirPartitionsRegardlessOfRejoinOrder() {
        Member a = join(former, "a");
        Member b = join(former, "b");
        Member idle = join(former, "c");

        List<Member> rejoined = List.of(rejoin("c", idle), rejoin("b", b), rejoin("a", a));

        assertThat(a.held).hasSize(1);
        assertThat(rejoined).extracting(member -> member.held).containsExactly(Map.of(), b.held, a.held);
    }

    @Test
    void partitionIsReassignedIfOwnerDoesNotRejoinInTime() {
        Member a = join(former, "a");
        join(former, "gone");
        Member rejoined = rejoin("a", a);
        coordinator.endWaits();
        executor.runAll();
        assertThat(rejoined.held).isEqualTo(a.held);

        fixture.passTime(RejoinClaims.WAIT);
        coordinator.endWaits();
        executor.runAll();

        assertThat(rejoined.held).hasSize(2).containsAllEntriesOf(a.held);
    }

    @Test
    void seekInvalidatesClaimOfRejoiningMember() {
        Member a = join(former, "a");
        fixture.seek("g", topic, 0, 0);

        assertThat(rejoin("a", a).held).isEqualTo(Map.of(0, 3L, 1, 1L));
    }

    @Test
    void yieldingRejoinDoesNotFenceMemberWithSameId() {
        Member stale = join(former, "a");
        Member present = join(coordinator, "a");

        assertThatThrownBy(() -> rejoin("a", stale)).hasMessageContaining("through another stream");
        executor.runAll();
        assertThat(present.end).isNull();
    }

    @Test
    void memberOfStaleCoordinatorCanNeitherReadNorCommit() {
        Member stale = join(former, "a");
        RecordingSubscriber staleReader = startFetching(stale);
        fixture.publish(topic, 0, "first");
        executor.runAll();

        Member present = join(coordinator, "b");
        RecordingSubscriber reader = startFetching(present);
        fixture.publish(topic, 0, "second");
        executor.runAll();

        assertThat(staleReader.payloads()).containsExactly("first");
        assertThat(reader.payloads()).containsExactly("first", "second");
        assertThatThrownBy(() -> commit(stale, 1))
                .isInstanceOfSatisfying(
                        BrokerException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(Reason.COMMIT_FENCED));
        assertThat(commit(present, 2)).isEqualTo(2);
    }

    @Test
    void coordinatorOverridesLateAssignmentByStaleCoordinator() {
        fixture.publish(topic, 0, "first");
        Member present = join(coordinator, "b");

        Member stale = join(former, "a");

        assertThat(startFetching(stale).payloads()).isEmpty();
        assertThat(startFetching(present).payloads()).containsExactly("first");
        assertThat(commit(present, 1)).isEqualTo(1);
    }
}
