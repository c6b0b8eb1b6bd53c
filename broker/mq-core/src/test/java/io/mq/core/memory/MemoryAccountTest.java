package io.mq.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemoryAccountTest {

    private final MemoryAccount account = new MemoryAccount(Share.HTTP_REQUESTS, 100);

    @Test
    void bytesAreGrantedUpToTheLimit() {
        assertThat(account.tryAcquire(60)).isTrue();
        assertThat(account.tryAcquire(41)).isFalse();
        assertThat(account.tryAcquire(40)).isTrue();
        assertThat(account.used()).isEqualTo(100);
    }

    @Test
    void requestOverLimitIsGrantedOnlyWhenAccountIsEmpty() {
        account.charge(1);
        Reservation large = account.reserve(500);
        assertThat(large.isGranted()).isFalse();

        account.release(1);

        assertThat(large.isGranted()).isTrue();
        assertThat(account.tryAcquire(1)).isFalse();
    }

    @Test
    void smallRequestsDoNotOvertakeWaitingLargeRequest() {
        Reservation held = account.reserve(60);
        Reservation large = account.reserve(90);
        Reservation small = account.reserve(20);
        assertThat(account.tryAcquire(1)).isFalse();

        held.close();

        assertThat(large.isGranted()).isTrue();
        assertThat(small.isGranted()).isFalse();
        large.resize(80);
        assertThat(small.isGranted()).isTrue();
    }

    @Test
    void closingAWaitingReservationLetsTheNextOneThrough() {
        Reservation held = account.reserve(60);
        Reservation large = account.reserve(90);
        Reservation small = account.reserve(20);

        large.close();
        held.close();
        held.close();

        assertThat(small.isGranted()).isTrue();
        assertThat(large.isGranted()).isFalse();
        assertThat(account.used()).isEqualTo(20);
        assertThat(account.waiting()).isZero();
    }

    @Test
    void waiterContinuesOnItsOwnExecutor() {
        List<Runnable> executor = new ArrayList<>();
        account.charge(100);
        CompletableFuture<Void> granted = account.reserve(1).granted(executor::add);

        account.release(100);

        assertThat(granted).isNotDone();
        executor.forEach(Runnable::run);
        assertThat(granted).isDone();
    }

    @Test
    void lowerLimitAppliesOnlyToItsOwnRequest() {
        account.charge(70);

        assertThat(account.tryAcquire(10, 75)).isFalse();
        assertThat(account.tryAcquire(10)).isTrue();
    }

    @Test
    void readerPausesAtHalfOfTheShareAndIsResumedOnce() {
        List<String> resumed = new ArrayList<>();
        Runnable resume = () -> resumed.add("reader");
        account.charge(49);
        assertThat(account.mayRead(resume)).isTrue();
        account.charge(11);
        assertThat(account.mayRead(resume)).isFalse();
        assertThat(account.mayRead(resume)).isFalse();

        account.release(10);
        assertThat(resumed).isEmpty();
        account.release(1);
        account.release(1);

        assertThat(resumed).containsExactly("reader");
    }

    @Test
    void rejectionErrorIncludesShareAndLimit() {
        BrokerException refusal = account.refusal();

        assertThat(refusal.reason()).isEqualTo(Reason.BROKER_BUSY);
        assertThat(refusal.getMessage()).contains("'http-requests'", "100 bytes", "mq.limits.in-flight-bytes-max");
        assertThat(refusal.retryAfter()).isPresent();
        assertThat(account.refusals()).isOne();
    }
}
