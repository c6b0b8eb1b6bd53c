package io.mq.grpc.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LargeSendBudgetTest {

    private static final int MAX = 100;

    private final AtomicLong nanos = new AtomicLong();
    private final LargeSendBudget budget =
            new LargeSendBudget(new MemoryAccount(Share.GRPC_RESPONSES, MAX), nanos::get);
    private final List<String> events = new ArrayList<>();

    private LargeSendBudget.SendReservation reservation(String name) {
        return reservation(budget.connection(), name);
    }

    private LargeSendBudget.SendReservation reservation(LargeSendBudget.Connection connection, String name) {
        return connection.newReservation(() -> events.add(name + " admitted"), () -> events.add(name + " ended"));
    }

    private LargeSendBudget.SendReservation sending(String name, int bytes) {
        LargeSendBudget.SendReservation reservation = reservation(name);
        assertThat(reservation.tryReserve(bytes)).isTrue();
        reservation.sending();
        return reservation;
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos() + 1);
        budget.endStuck();
    }

    @Test
    void waitingCallsAreAdmittedInOrder() {
        LargeSendBudget.SendReservation holder = sending("holder", 60);
        LargeSendBudget.SendReservation first = reservation("first");
        LargeSendBudget.SendReservation second = reservation("second");

        assertThat(first.tryReserve(60)).isFalse();
        assertThat(second.tryReserve(10))
                .as("a small message queued behind a large message")
                .isFalse();
        assertThat(first.isWaiting()).isTrue();

        holder.leave();
        assertThat(events).containsExactly("first admitted", "second admitted");
        assertThat(first.isWaiting()).isFalse();
        assertThat(first.tryReserve(60)).as("the granted reservation").isTrue();
        assertThat(reservation("third").tryReserve(31)).isFalse();
    }

    @Test
    void connectionsAreServedRoundRobin() {
        LargeSendBudget.SendReservation holder = sending("holder", MAX);
        LargeSendBudget.Connection busy = budget.connection();
        for (int i = 0; i < 3; i++) {
            assertThat(reservation(busy, "busy " + i).tryReserve(10)).isFalse();
        }
        assertThat(reservation("other").tryReserve(10)).isFalse();

        holder.leave();
        assertThat(events).containsExactly("busy 0 admitted", "other admitted", "busy 1 admitted", "busy 2 admitted");
    }

    @Test
    void stalledConnectionIsDemotedTemporarily() {
        LargeSendBudget.Connection stalled = budget.connection();
        LargeSendBudget.SendReservation stuck = reservation(stalled, "stuck");
        assertThat(stuck.tryReserve(MAX)).isTrue();
        stuck.sending();
        assertThat(reservation(stalled, "sibling").tryReserve(MAX)).isFalse();
        LargeSendBudget.SendReservation healthy = reservation("healthy");
        assertThat(healthy.tryReserve(MAX)).isFalse();

        pass(LargeSendBudget.STUCK_MAX);
        stuck.end();
        assertThat(events).containsExactly("stuck ended", "healthy admitted");

        nanos.addAndGet(LargeSendBudget.DEMOTION.toNanos());
        healthy.sending();
        pass(Duration.ZERO);
        assertThat(reservation("later").tryReserve(MAX)).isFalse();
        healthy.leave();
        assertThat(events).containsExactly("stuck ended", "healthy admitted", "sibling admitted");
    }

    @Test
    void messageLargerThanTheBudgetIsSentAlone() {
        LargeSendBudget.SendReservation small = sending("small", 1);
        LargeSendBudget.SendReservation large = reservation("large");
        assertThat(large.tryReserve(3 * MAX)).isFalse();

        small.leave();
        assertThat(events).containsExactly("large admitted");
        assertThat(small.tryReserve(1)).isFalse();

        large.leave();
        assertThat(events).containsExactly("large admitted", "small admitted");
    }

    @Test
    void callWaitsAgainIfMessageExceedsItsReservation() {
        LargeSendBudget.SendReservation holder = sending("holder", 60);
        LargeSendBudget.SendReservation other = reservation("other");
        assertThat(other.tryReserve(50)).isFalse();
        holder.leave();
        LargeSendBudget.SendReservation second = sending("second", 50);

        assertThat(other.tryReserve(51)).isFalse();
        second.leave();
        assertThat(events).containsExactly("other admitted", "other admitted");
    }

    @Test
    void endedCallsNeitherHoldMemoryNorWait() {
        LargeSendBudget.SendReservation holder = sending("holder", MAX);
        LargeSendBudget.SendReservation gone = reservation("gone");
        LargeSendBudget.SendReservation next = reservation("next");
        assertThat(gone.tryReserve(1)).isFalse();
        assertThat(next.tryReserve(MAX)).isFalse();

        gone.end();
        holder.end();
        holder.end();
        assertThat(events).containsExactly("next admitted");
        assertThat(gone.tryReserve(1)).isFalse();
        assertThat(gone.isWaiting()).isFalse();
    }

    @Test
    void stalledCallIsEndedOnlyWhileOthersWait() {
        LargeSendBudget.SendReservation stuck = sending("stuck", 50);
        LargeSendBudget.SendReservation slow = sending("slow", 50);
        pass(LargeSendBudget.STUCK_MAX);
        assertThat(events).as("while nobody waits").isEmpty();

        LargeSendBudget.SendReservation waiting = reservation("waiting");
        slow.recordProgress();
        assertThat(waiting.tryReserve(50)).isFalse();
        budget.endStuck();
        budget.endStuck();
        assertThat(events).containsExactly("stuck ended");

        stuck.end();
        assertThat(events).containsExactly("stuck ended", "waiting admitted");
    }

    @Test
    void endsOnlyEnoughCallsToFreeTheNeededMemory() {
        for (int i = 0; i < 10; i++) {
            sending("holder " + i, 10);
        }
        assertThat(reservation("waiting").tryReserve(20)).isFalse();
        pass(LargeSendBudget.STUCK_MAX);
        pass(LargeSendBudget.STUCK_MAX);

        assertThat(events).containsExactly("holder 0 ended", "holder 1 ended");
    }

    @Test
    void stallTimeoutShrinksWhenManyCallsWait() {
        sending("holder", MAX);
        for (int i = 0; i < 10; i++) {
            assertThat(reservation("waiting").tryReserve(MAX)).isFalse();
        }
        pass(LargeSendBudget.STUCK_MIN);

        assertThat(events).containsExactly("holder ended");
    }

    @Test
    void unusedReservationIsReassignedWithoutEndingACall() {
        assertThat(reservation("idle").tryReserve(MAX)).isTrue();
        assertThat(reservation("waiting").tryReserve(MAX)).isFalse();
        pass(LargeSendBudget.STUCK_MAX);

        assertThat(events).containsExactly("waiting admitted");
    }
}
