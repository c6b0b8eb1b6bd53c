package io.mq.web.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.broker.BrokerConfig;
import io.mq.core.config.Configuration;
import io.mq.core.memory.MemoryBudget;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the parts of the transport that need no servlet container. */
class ServletTransportTest {

    private static final class Channel implements ClientChannel {

        private boolean isOpen = true;

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public void terminate() {
            isOpen = false;
        }
    }

    private final BrokerConfig config =
            BrokerConfig.from(Configuration.read(Set.of(), key -> Optional.empty()), 1L << 30);
    private final Queue<Runnable> workers = new ArrayDeque<>();
    private final Exchanges exchanges = new Exchanges(new MemoryBudget(config.memory()), workers::add, 4);
    private final Channel channel = new Channel();
    private final Exchange exchange = exchanges.begin(channel);
    private final UploadWaits waits = new UploadWaits();

    @Test
    void avoidedWorkerPassesTheTaskOn() {
        exchange.avoid(Thread.currentThread());
        CompletableFuture<Thread> runner = CompletableFuture.supplyAsync(Thread::currentThread, exchange.executor());

        workers.remove().run();
        Thread other = new Thread(workers.remove());
        other.start();

        assertThat(runner.join()).isSameAs(other);
    }

    @Test
    void longPollsCannotTakeAllOpenRequests() {
        Runnable poll = () -> exchanges.permits().longPolls().acquire(exchange.client());
        poll.run();
        poll.run();

        assertThatThrownBy(poll::run).hasMessageContaining("'http-long-polls'");
    }

    @Test
    void waitEndsWhenTheClientDisconnects() {
        assertThatThrownBy(() -> waits.await(exchange, () -> {
                    channel.terminate();
                    waits.wakeDisconnected();
                    return new CompletableFuture<>().get();
                }))
                .isInstanceOf(IOException.class);
    }

    @Test
    void threadIsInterruptedOnlyWhileItWaitsForADisconnectedClient() throws IOException {
        waits.await(exchange, () -> {
            waits.wakeDisconnected();
            assertThat(Thread.interrupted()).isFalse();
            channel.terminate();
            waits.wakeDisconnected();
            return null;
        });
        waits.wakeDisconnected();

        assertThat(Thread.interrupted()).isFalse();
    }
}
