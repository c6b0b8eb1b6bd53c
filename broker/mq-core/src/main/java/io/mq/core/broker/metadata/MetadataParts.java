package io.mq.core.broker.metadata;

import io.mq.core.capacity.Fill;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Totals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Divides the metadata share by dynamic thresholds (Choudhury and Hahne, 1998): a part may use only a fraction of what the
 * other parts leave. So one part can have most of the share, but it is refused while smaller parts can still grow.
 *
 * <p>Each {@link MetadataKind} is a part, of which a topic may use half of what the other topics leave.
 * An {@link Owner} topic that has a
 * sixteenth of the share is a part of its own, so that its size does not count against the rest of its kind.
 *
 * <p>Thread-safe.
 */
final class MetadataParts {

    /** Which of the requests for one part are refused first. */
    enum Priority {
        /** A client that has no state yet. */
        NEW(8),
        /** A client that adds to its state. */
        ESTABLISHED(16),
        /** Topics, users and rules. They may overfill the share by an eighth, so that floods cannot squeeze them out. */
        OPERATOR(16);

        private final int headroomDivisor;

        Priority(int headroomDivisor) {
            this.headroomDivisor = headroomDivisor;
        }

        long partOf(long available) {
            return available - available / headroomDivisor;
        }

        long halfOf(long available) {
            return available / 16 * (this == NEW ? 8 : 9);
        }
    }

    private final MemoryAccount account;

    /** Stored bytes, plus the reservations of commands in flight. Guarded by {@code this}, like all totals. */
    private final Totals<Owner> used = new Totals<>();

    private final Totals<Owner> stored = new Totals<>();
    private final Totals<MetadataKind> usedByKind = new Totals<>();

    /** Like {@link #usedByKind}, without the topics that are parts of their own. */
    private final Totals<MetadataKind> pooled = new Totals<>();

    MetadataParts(MemoryAccount account) {
        this.account = account;
    }

    /** Returns whether the bytes fit. If so, the caller must pass them to {@link #complete}. */
    synchronized boolean tryReserve(Owner owner, long bytes, Priority priority) {
        boolean fits = fits(owner, bytes, priority);
        if (fits) {
            add(owner, bytes);
        }
        return fits;
    }

    /** Returns whether an owner may have the given size, for metadata that is added without a reservation. */
    synchronized boolean allows(Owner owner, long size) {
        return fits(owner, size - used.of(owner), Priority.NEW);
    }

    private boolean fits(Owner owner, long growth, Priority priority) {
        for (Fill limit : limitsOf(owner, priority)) {
            if (growth > limit.free()) {
                return isGuaranteedToTopic(owner, growth);
            }
        }
        return true;
    }

    /** Floods on several topics use up any fraction, so small topics may overfill the share by a sixteenth. */
    private boolean isGuaranteedToTopic(Owner owner, long growth) {
        long overdraft = Math.min(account.used() - account.limit(), pooled.of(owner.kind()));
        return owner.isTopic()
                && used.of(owner) + growth <= account.limit() / 512
                && overdraft + growth <= account.limit() / 16
                && growth <= freeWithOverdraft();
    }

    private long freeWithOverdraft() {
        return account.limit() + account.limit() / 4 - account.used();
    }

    synchronized void complete(Owner owner, long bytes, boolean isStored) {
        if (isStored) {
            stored.add(owner, bytes);
        } else {
            add(owner, -bytes);
        }
    }

    /** Replaces the stored sizes. Calls must not overlap. */
    void update(Supplier<Totals<Owner>> measurement) {
        // Only the difference to the sizes before the measurement is added. A command that completes meanwhile may then
        // be counted twice until the next update, but is never missed.
        Map<Owner, Long> before;
        synchronized (this) {
            before = new HashMap<>(stored.asMap());
        }
        Totals<Owner> changes = measurement.get();
        before.forEach((owner, bytes) -> changes.add(owner, -bytes));
        synchronized (this) {
            changes.asMap().forEach((owner, bytes) -> {
                stored.add(owner, bytes);
                add(owner, bytes);
            });
        }
    }

    private void add(Owner owner, long bytes) {
        long before = pooledBytes(owner);
        used.add(owner, bytes);
        usedByKind.add(owner.kind(), bytes);
        pooled.add(owner.kind(), pooledBytes(owner) - before);
        account.charge(bytes);
    }

    private long pooledBytes(Owner owner) {
        return isOwnPart(owner) ? 0 : used.of(owner);
    }

    private boolean isOwnPart(Owner owner) {
        return owner.isTopic() && used.of(owner) >= account.limit() / 16;
    }

    private List<Fill> limitsOf(Owner owner, Priority priority) {
        long own = used.of(owner);
        Fill part = part(isOwnPart(owner) ? own : pooled.of(owner.kind()), priority);
        List<Fill> limits = new ArrayList<>(List.of(part));
        if (owner.isTopic() && !isOwnPart(owner)) {
            limits.add(new Fill(own, priority.halfOf(own + Math.max(0, part.free()))));
        }
        if (owner.kind().isLimitedToHalf()) {
            limits.add(new Fill(usedByKind.of(owner.kind()), half(priority)));
            if (owner.isTopic()) {
                limits.add(new Fill(own, half(priority) / 4 * 3));
            }
        }
        return limits;
    }

    /** Returns the limit of a kind that is {@linkplain MetadataKind#isLimitedToHalf limited to half} of the share. */
    long half(Priority priority) {
        return priority.halfOf(account.limit());
    }

    /**
     * A part is guaranteed 7/8 of 1/28, or 1/32 of the share, even if the others fill it, as data from a larger heap or an
     * earlier release can. Together, the guarantees can exceed the share by a quarter.
     */
    private Fill part(long bytes, Priority priority) {
        long left = account.limit() - account.used() + bytes;
        long available = priority == Priority.OPERATOR ? Math.min(account.limit(), left + account.limit() / 8) : left;
        long max = priority.partOf(Math.max(available, account.limit() / 28));
        return new Fill(bytes, Math.max(0, Math.min(max, bytes + freeWithOverdraft())));
    }

    /** Returns the limit of a kind that is closest to refusing. */
    Fill fullest(MetadataKind kind, Priority priority) {
        List<Owner> owners = Stream.concat(Stream.of(Owner.of(kind)), largestTopic(kind).stream())
                .toList();
        synchronized (this) {
            return owners.stream()
                    .flatMap(owner -> limitsOf(owner, priority).stream())
                    .max(Comparator.comparingDouble(Fill::ratio))
                    .orElseThrow();
        }
    }

    Optional<Owner> largestTopic(MetadataKind kind) {
        return used.asMap().entrySet().stream()
                .filter(each -> each.getKey().kind() == kind && each.getKey().isTopic())
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    long usedBy(Owner owner) {
        return used.of(owner);
    }

    long usedBy(MetadataKind kind) {
        return usedByKind.of(kind);
    }
}
