package io.mq.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.client.MqClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenSupplierTest {

    private final Logger logger = Logger.getLogger(MqClient.class.getName());
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger calls = new AtomicInteger();
    private final Thread testThread = Thread.currentThread();

    private final Handler handler = new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord record) {
            if (Thread.currentThread().equals(testThread)) {
                logged.add(new SimpleFormatter().formatMessage(record));
            }
        }
    };

    @BeforeEach
    void listen() {
        logger.addHandler(handler);
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(handler);
    }

    private static CompletableFuture<String> outcome(TokenSupplier supplier) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        supplier.get(
                outcome::complete, status -> outcome.complete(status.getCode().name()));
        return outcome;
    }

    @Test
    void failuresAreLoggedOnceAndSoIsTheRecovery() {
        Supplier<String> failsTwice = () -> {
            if (List.of(2, 3).contains(calls.incrementAndGet())) {
                throw new IllegalStateException("refused");
            }
            return "token";
        };
        TokenSupplier supplier = new TokenSupplier(failsTwice, Runnable::run, nanos::get);

        for (String expected : List.of("token", "UNAVAILABLE", "UNAVAILABLE", "token", "token")) {
            assertThat(outcome(supplier)).isCompletedWithValue(expected);
        }

        assertThat(logged)
                .containsExactly(
                        "The client cannot obtain a token: java.lang.IllegalStateException: refused",
                        "The client obtains tokens again");
    }

    @Test
    void supplierThatHangsIsLoggedAndThenInterrupted() throws InterruptedException {
        CountDownLatch entered = new CountDownLatch(1);
        Supplier<String> hangsOnce = () -> {
            try {
                entered.countDown();
                new CountDownLatch(calls.getAndIncrement() == 0 ? 1 : 0).await();
                return "token";
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        };
        TokenSupplier supplier = new TokenSupplier(hangsOnce, task -> new Thread(task).start(), nanos::get);
        CompletableFuture<String> first = outcome(supplier);
        entered.await();

        nanos.set(Duration.ofSeconds(10).toNanos());
        assertThat(outcome(supplier)).isCompletedWithValue("UNAVAILABLE");
        assertThat(logged).singleElement().asString().endsWith("the supplier has not returned for 10 s");
        assertThat(first).isNotDone();

        nanos.set(Duration.ofSeconds(60).toNanos());
        assertThat(outcome(supplier)).isCompletedWithValue("UNAVAILABLE");
        assertThat(first.join()).isEqualTo("UNAVAILABLE");
        assertThat(outcome(supplier).join()).isEqualTo("token");
    }
}
