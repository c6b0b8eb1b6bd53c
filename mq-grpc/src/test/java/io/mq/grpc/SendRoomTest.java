package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SendRoomTest {

    private static final int MAX = 100;

    private final AtomicLong nanos = new AtomicLong();
    private final SendRoom room = new SendRoom(new MemoryAccount(Share.GRPC_RESPONSES, MAX), nanos::get);
    private final List<String> events = new ArrayList<>();

    private SendRoom.Place place(String name) {
        return place(room.connection(), name);
    }

    private SendRoom.Place place(SendRoom.Connection connection, String name) {
        return connection.place(() -> events.add(name + " admitted"), () -> events.add(name + " ended"));
    }

    private SendRoom.Place sending(String name, int bytes) {
        SendRoom.Place place = place(name);
        assertThat(place.enter(bytes)).isTrue();
        place.sending();
        return place;
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos() + 1);
        room.endStuck();
    }

    @Test
    void callsThatFindNoRoomGetItInTheirOrder() {
        SendRoom.Place holder = sending("holder", 60);
        SendRoom.Place first = place("first");
        SendRoom.Place second = place("second");

        assertThat(first.enter(60)).isFalse();
        assertThat(second.enter(10))
                .as("one that would fit, behind one that does not")
                .isFalse();
        assertThat(first.isWaiting()).isTrue();

        holder.leave();
        assertThat(events).containsExactly("first admitted", "second admitted");
        assertThat(first.isWaiting()).isFalse();
        assertThat(first.enter(60)).as("the room that it waited for").isTrue();
        assertThat(place("third").enter(31)).isFalse();
    }

    @Test
    void connectionsTakeTurns() {
        SendRoom.Place holder = sending("holder", MAX);
        SendRoom.Connection busy = room.connection();
        for (int i = 0; i < 3; i++) {
            assertThat(place(busy, "busy " + i).enter(10)).isFalse();
        }
        assertThat(place("other").enter(10)).isFalse();

        holder.leave();
        assertThat(events).containsExactly("busy 0 admitted", "other admitted", "busy 1 admitted", "busy 2 admitted");
    }

    @Test
    void connectionThatHasStalledComesLastForAWhile() {
        SendRoom.Connection stalled = room.connection();
        SendRoom.Place stuck = place(stalled, "stuck");
        assertThat(stuck.enter(MAX)).isTrue();
        stuck.sending();
        assertThat(place(stalled, "sibling").enter(MAX)).isFalse();
        SendRoom.Place healthy = place("healthy");
        assertThat(healthy.enter(MAX)).isFalse();

        pass(SendRoom.STUCK_MAX);
        stuck.end();
        assertThat(events).containsExactly("stuck ended", "healthy admitted");

        nanos.addAndGet(SendRoom.DEMOTION.toNanos());
        healthy.sending();
        pass(Duration.ZERO);
        assertThat(place("later").enter(MAX)).isFalse();
        healthy.leave();
        assertThat(events).containsExactly("stuck ended", "healthy admitted", "sibling admitted");
    }

    @Test
    void messageThatIsLargerThanTheRoomGoesAlone() {
        SendRoom.Place small = sending("small", 1);
        SendRoom.Place large = place("large");
        assertThat(large.enter(3 * MAX)).isFalse();

        small.leave();
        assertThat(events).containsExactly("large admitted");
        assertThat(small.enter(1)).isFalse();

        large.leave();
        assertThat(events).containsExactly("large admitted", "small admitted");
    }

    @Test
    void callThatNeedsMoreThanItWaitedForWaitsAgain() {
        SendRoom.Place holder = sending("holder", 60);
        SendRoom.Place other = place("other");
        assertThat(other.enter(50)).isFalse();
        holder.leave();
        SendRoom.Place second = sending("second", 50);

        assertThat(other.enter(51)).isFalse();
        second.leave();
        assertThat(events).containsExactly("other admitted", "other admitted");
    }

    @Test
    void callsThatAreOverNeitherHoldRoomNorWait() {
        SendRoom.Place holder = sending("holder", MAX);
        SendRoom.Place gone = place("gone");
        SendRoom.Place next = place("next");
        assertThat(gone.enter(1)).isFalse();
        assertThat(next.enter(MAX)).isFalse();

        gone.end();
        holder.end();
        holder.end();
        assertThat(events).containsExactly("next admitted");
        assertThat(gone.enter(1)).isFalse();
        assertThat(gone.isWaiting()).isFalse();
    }

    @Test
    void callWhoseSocketTakesNothingIsEndedWhileOthersWait() {
        SendRoom.Place stuck = sending("stuck", 50);
        SendRoom.Place slow = sending("slow", 50);
        pass(SendRoom.STUCK_MAX);
        assertThat(events).as("while nobody waits").isEmpty();

        SendRoom.Place waiting = place("waiting");
        slow.moved();
        assertThat(waiting.enter(50)).isFalse();
        room.endStuck();
        room.endStuck();
        assertThat(events).containsExactly("stuck ended");

        stuck.end();
        assertThat(events).containsExactly("stuck ended", "waiting admitted");
    }

    @Test
    void noMoreCallsAreEndedThanTheOthersNeedRoom() {
        for (int i = 0; i < 10; i++) {
            sending("holder " + i, 10);
        }
        assertThat(place("waiting").enter(20)).isFalse();
        pass(SendRoom.STUCK_MAX);
        pass(SendRoom.STUCK_MAX);

        assertThat(events).containsExactly("holder 0 ended", "holder 1 ended");
    }

    @Test
    void manyThatWaitDoSoForLess() {
        sending("holder", MAX);
        for (int i = 0; i < 10; i++) {
            assertThat(place("waiting").enter(MAX)).isFalse();
        }
        pass(SendRoom.STUCK_MIN);

        assertThat(events).containsExactly("holder ended");
    }

    @Test
    void roomThatIsNotUsedGoesToTheNextAndNobodyIsEnded() {
        assertThat(place("idle").enter(MAX)).isTrue();
        assertThat(place("waiting").enter(MAX)).isFalse();
        pass(SendRoom.STUCK_MAX);

        assertThat(events).containsExactly("waiting admitted");
    }
}
