package io.mq.core.broker.shard;

import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.cluster.Leadership;
import io.mq.core.encryption.Keyring;
import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The broker's dependencies on its environment, which tests can replace.
 *
 * @param clock the wall clock for timestamps and expiry
 * @param nanoClock a monotonic clock for measuring durations
 * @param newNodeId generates the node id at the first start
 * @param leadership the leadership to use when the node is not in a cluster
 */
public record BrokerPlatform(
        Disk disk,
        InstantSource clock,
        LongSupplier nanoClock,
        RandomGenerator random,
        Supplier<String> newNodeId,
        BrokerListener listener,
        Leadership leadership) {

    /** Returns a platform that uses the real file system and the system clocks. */
    public static BrokerPlatform real(BrokerListener listener) {
        return real(new NioDisk(), listener);
    }

    public static BrokerPlatform real(Disk disk, BrokerListener listener) {
        return new BrokerPlatform(
                disk,
                InstantSource.system(),
                System::nanoTime,
                new SecureRandom(),
                () -> "node-" + UUID.randomUUID().toString().substring(0, 8),
                listener,
                Leadership.ALONE);
    }

    public BrokerPlatform withClock(InstantSource other) {
        return new BrokerPlatform(disk, other, nanoClock, random, newNodeId, listener, leadership);
    }

    public ShardData.Platform data(BrokerThreads threads, Keyring keyring) {
        return new ShardData.Platform(
                disk, threads.journalWriter(), threads.journalFiles(), nanoClock, random, keyring);
    }
}
