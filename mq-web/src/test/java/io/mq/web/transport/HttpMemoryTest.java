package io.mq.web.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HttpMemoryTest {

    private static final int MIB = 1 << 20;

    private final MemoryAccount account = new MemoryAccount(Share.HTTP_RESPONSES, 16 * MIB);
    private final HttpMemory memory = new HttpMemory(account, Duration.ofSeconds(25));

    private HttpMemory.Charge holding(long bytes) {
        HttpMemory.Charge charge = memory.new Charge();
        assertThat(charge.tryGrowTo(bytes)).isTrue();
        return charge;
    }

    private CompletableFuture<Void> await(long bytes, long heldBytes) {
        return memory.new Charge().await(bytes, heldBytes, Runnable::run);
    }

    @Test
    void bodyLargerThanShareWaitsOnlyForOtherLargeBodies() {
        HttpMemory.Charge large = holding(8 * MIB);
        CompletableFuture<Void> waiting = await(40 * MIB, 0);
        holding(MIB);
        assertThat(waiting).isNotDone();

        large.close();

        assertThat(waiting).isCompleted();
        assertThat(account.used()).isEqualTo(41 * MIB);
    }

    @Test
    void smallBodiesBypassAFullShareOnlyUpToAnEighthOfIt() {
        holding(16 * MIB);
        HttpMemory.Charge first = holding(MIB);
        holding(MIB);
        assertThat(memory.new Charge().tryGrowTo(MIB)).isFalse();

        first.close();

        holding(MIB);
    }

    @Test
    void rejectsNewWaiterWhenWaitersHoldTooMuchMemory() {
        holding(16 * MIB);

        assertThat(await(8 * MIB, 5 * MIB)).isNotDone();
        assertThatThrownBy(await(8 * MIB, 5 * MIB)::join).hasMessageContaining("'http-responses'");
    }

    @Test
    void listMayExceedTheShareOnlyWhileItIsTheOnlyLargeResponse() {
        HttpMemory.Charge list = holding(MIB);
        list.growToOrRefuse(30 * MIB);

        assertThatThrownBy(() -> memory.new Charge().growToOrRefuse(2 * MIB)).hasMessageContaining("'http-responses'");
        list.close();
        assertThat(account.used()).isZero();
    }
}
