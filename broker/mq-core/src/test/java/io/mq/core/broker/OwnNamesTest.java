package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OwnNamesTest {

    private final AtomicLong nanos = new AtomicLong();
    private final List<String> lines = new ArrayList<>();
    private final OwnNames names = new OwnNames(this::lookup, nanos::get, nanos::addAndGet, lines::add);

    private long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(nanos.get());
    }

    private Optional<String> lookup(String host) {
        if (!host.equals("late") || seconds() < 10) {
            return Optional.of("is unknown");
        }
        return seconds() < 20 ? Optional.of("is outdated") : Optional.empty();
    }

    @Test
    void waitsForALateNameAndReportsEachReasonOnce() {
        names.waitFor("late", "--addr");
        assertThat(seconds()).isEqualTo(20);
        assertThat(lines)
                .containsExactly(
                        "Waiting up to 60 s for DNS: the name 'late' in --addr is unknown",
                        "Waiting up to 60 s for DNS: the name 'late' in --addr is outdated");
    }

    @Test
    void givesUpAfterOneMinuteForAllNames() {
        names.waitFor("late", "--addr");
        assertThatThrownBy(() -> names.waitFor("typo", "--http-addr"))
                .isInstanceOfSatisfying(
                        StartupException.class,
                        e -> assertThat(e.failure()).isEqualTo(StartupFailure.ADDRESS_UNAVAILABLE))
                .hasMessageContaining("DNS, the name 'typo' in --http-addr");
        assertThat(seconds()).isEqualTo(60);
    }

    @Test
    void doesNotWaitForIpAddresses() {
        List.of("", "::1", "127.0.0.1").forEach(host -> names.waitFor(host, "--addr"));
        assertThat(lines).isEmpty();
    }

    @Test
    void localhostIsLocal() {
        assertThat(OwnNames.whyNotLocal("localhost")).isEmpty();
    }
}
