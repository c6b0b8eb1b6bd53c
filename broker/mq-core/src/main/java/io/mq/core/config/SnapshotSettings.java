package io.mq.core.config;

import java.time.Duration;
import java.util.Optional;

/** Settings for snapshots in the object store ({@code mq.snapshot.*}), and for the cleanup of that store. */
public final class SnapshotSettings {

    static final SettingGroup GROUP = new SettingGroup("Snapshots");

    public static final Setting<Optional<Duration>> INTERVAL = GROUP.add(
            "mq.snapshot.interval",
            "duration",
            "",
            "1s to 365d, or empty for no schedule",
            "The interval between automatic snapshots. Needs mq.store.url.",
            text -> text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Parsers.duration(Duration.ofSeconds(1), Duration.ofDays(365))
                            .apply(text)));

    public static final Setting<Integer> KEEP = GROUP.integer(
            "mq.snapshot.keep",
            "24",
            1,
            10_000,
            "How many snapshots are kept. Older ones are pruned after each automatic snapshot, and by 'mq snapshot prune'.");

    public static final Setting<Long> BYTES_PER_SECOND = GROUP.add(
            "mq.snapshot.bytes-per-second",
            "bytes or 'unlimited'",
            "64MiB",
            "at least 64KiB",
            "The rate at which a node uploads or verifies a snapshot.",
            Parsers.bytesOrUnlimited(64 * SettingGroup.KIB));

    public static final Setting<Duration> CLEANUP_INTERVAL = GROUP.duration(
            "mq.store.cleanup-interval",
            "5m",
            Duration.ofMillis(100),
            SettingGroup.DAY,
            "How often the store is checked for tiered segments that are missing or no longer needed, and for another writer.");

    private SnapshotSettings() {}
}
