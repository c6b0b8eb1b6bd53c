package io.mq.core.broker;

import io.mq.core.config.SocketAddresses;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Waits until the host names on which a node listens resolve to this machine. The DNS record of a new pod may be missing
 * at first, or still have the previous pod's address. Confined to one thread.
 */
final class OwnNames {

    /** The limit for all names together. It is twice the time for which the DNS of Kubernetes caches an answer. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    /** The launcher limits the JVM's cache of failed lookups to the same time. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final Function<String, Optional<String>> lookup;
    private final LongSupplier nanoClock;
    private final LongConsumer pauseNanos;
    private final Consumer<String> progress;
    private final long startNanos;

    /**
     * Starts the time limit.
     *
     * @param lookup returns why a name is unusable, like {@link #whyNotLocal}
     * @param progress receives a line whenever the reason for waiting changes
     */
    OwnNames(
            Function<String, Optional<String>> lookup,
            LongSupplier nanoClock,
            LongConsumer pauseNanos,
            Consumer<String> progress) {
        this.lookup = lookup;
        this.nanoClock = nanoClock;
        this.pauseNanos = pauseNanos;
        this.progress = progress;
        this.startNanos = nanoClock.getAsLong();
    }

    /**
     * Waits for the host of an option, unless it is empty or an IP address.
     *
     * @throws StartupException if the time is up
     */
    void waitFor(String host, String option) {
        if (host.isEmpty() || SocketAddresses.isAddress(host)) {
            return;
        }
        String reported = "";
        for (Optional<String> why = lookup.apply(host); why.isPresent(); why = lookup.apply(host)) {
            String problem = "the name '%s' in %s %s".formatted(host, option, why.get());
            if (nanoClock.getAsLong() - startNanos >= WAIT_MAX.toNanos()) {
                throw new StartupException(
                        StartupFailure.ADDRESS_UNAVAILABLE,
                        "after waiting %d s for DNS, %s; correct the name or its DNS record"
                                .formatted(WAIT_MAX.toSeconds(), problem));
            }
            if (!problem.equals(reported)) {
                reported = problem;
                progress.accept("Waiting up to %d s for DNS: %s".formatted(WAIT_MAX.toSeconds(), problem));
            }
            pauseNanos.accept(RETRY_INTERVAL.toNanos());
        }
    }

    /** Returns why this machine cannot listen on any port of a host, or empty if it can. */
    static Optional<String> whyNotLocal(String host) {
        InetSocketAddress resolved = new InetSocketAddress(host, 0);
        if (resolved.isUnresolved()) {
            return Optional.of("does not resolve");
        }
        String address = resolved.getAddress().getHostAddress();
        try {
            new HostAndPort(address, 0).requireFree();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("resolves to %s, which is not an address of this machine".formatted(address));
        }
    }
}
