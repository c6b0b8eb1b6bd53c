package io.mq.core.state;

import io.mq.core.message.Expiry;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which messages of one side log wait, in pages of its offsets. The due times of a full page go into the log itself; the heap keeps a
 * bit for each message and the page's earliest time.
 *
 * <p>Changed by the state's thread, read by any.
 */
public final class Timetable {
    private static final int PAGE_OFFSETS = 1024;
    private static final long ON_HEAP = -1;
    private static final int PAGE_HEAP_BYTES = 300;

    /** More than one command takes messages from, so that those left out cannot be overtaken. */
    private static final int DUE_PAGES_MAX = 300;

    private final PartitionId log;
    private final NavigableMap<Long, Page> pages = new TreeMap<>();
    private final NavigableSet<Long> onHeap = new TreeSet<>();
    private final Set<Long> changed = new HashSet<>();
    private long waiting;

    /** The lengths of all pages' {@link Page#dueTimes}. */
    private long dueTimesOnHeap;

    /** Nothing is due before. */
    private long nextDue = Expiry.NEVER;

    /**
     * A page as it was when somebody looked.
     *
     * @param nextDue nothing of it is due before
     * @param waiting by position in the page
     * @param stored the record that has its due times; empty while they are in {@code dueTimes}
     */
    public record PageView(
            PartitionId log, long number, long nextDue, BitSet waiting, Optional<Place> stored, ByteBuffer dueTimes) {
        public Place place(int position) {
            return new Place(log, number * PAGE_OFFSETS + position);
        }
    }

    private static final class Page {
        BitSet waiting = new BitSet();
        long nextDue = Expiry.NEVER;
        long storedAt = ON_HEAP;

        /** Empty where they are stored, and in a full page whose messages are all due at {@link #nextDue}. */
        long[] dueTimes = {};

        long[] allDueTimes() {
            if (storedAt != ON_HEAP || dueTimes.length > 0) {
                return dueTimes;
            }
            long[] same = new long[PAGE_OFFSETS];
            Arrays.fill(same, nextDue);
            return same;
        }

        void pack(Packer out) {
            out.add(nextDue).add(storedAt);
            packNumbers(out, waiting.toLongArray());
            packNumbers(out, allDueTimes());
        }
    }

    Timetable(PartitionId log) {
        this.log = log;
    }

    Timetable(PartitionId log, Map<Long, ByteBuffer> stored) {
        this(log);
        stored.forEach((number, bytes) -> {
            Unpacker in = new Unpacker(bytes.duplicate());
            Page page = new Page();
            page.nextDue = in.nextLong();
            page.storedAt = in.nextLong();
            page.waiting = BitSet.valueOf(unpackNumbers(in));
            long[] dueTimes = unpackNumbers(in);
            if (!Arrays.equals(dueTimes, page.allDueTimes())) {
                setDueTimes(page, dueTimes);
            }
            pages.put(number, page);
            waiting += page.waiting.cardinality();
            nextDue = Math.min(nextDue, page.nextDue);
            if (page.storedAt == ON_HEAP) {
                onHeap.add(number);
            }
        });
    }

    /** Writes each as its difference from the one before. */
    private static void packNumbers(Packer out, long[] numbers) {
        out.add(numbers.length);
        for (int i = 0; i < numbers.length; i++) {
            out.add(numbers[i] - (i == 0 ? 0 : numbers[i - 1]));
        }
    }

    /** Reads {@link PageView#dueTimes}, too. */
    public static long[] unpackNumbers(Unpacker in) {
        long[] numbers = new long[in.nextInt()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = in.nextLong() + (i == 0 ? 0 : numbers[i - 1]);
        }
        return numbers;
    }

    synchronized void add(long baseOffset, int count, long dueAt) {
        for (long offset = baseOffset; offset < baseOffset + count; ) {
            long number = offset / PAGE_OFFSETS;
            int from = positionOf(offset);
            int to = (int) Math.min(PAGE_OFFSETS, from + baseOffset + count - offset);
            Page page = pages.computeIfAbsent(number, absent -> new Page());
            if (to - from < PAGE_OFFSETS) {
                if (page.dueTimes.length < to) {
                    setDueTimes(page, Arrays.copyOf(page.dueTimes, Math.min(PAGE_OFFSETS, 2 * to)));
                }
                Arrays.fill(page.dueTimes, from, to, dueAt);
            }
            page.waiting.set(from, to);
            page.nextDue = Math.min(page.nextDue, dueAt);
            onHeap.add(number);
            changed.add(number);
            offset += to - from;
        }
        waiting += count;
        nextDue = Math.min(nextDue, dueAt);
    }

    private void setDueTimes(Page page, long[] dueTimes) {
        dueTimesOnHeap += dueTimes.length - page.dueTimes.length;
        page.dueTimes = dueTimes;
    }

    private static int positionOf(long offset) {
        return (int) (offset % PAGE_OFFSETS);
    }

    public synchronized boolean isWaiting(long offset) {
        Page page = pages.get(offset / PAGE_OFFSETS);
        return page != null && page.waiting.get(positionOf(offset));
    }

    /** @param offsets of messages that wait */
    synchronized void remove(List<Long> offsets) {
        offsets.forEach(offset -> pages.get(offset / PAGE_OFFSETS).waiting.clear(positionOf(offset)));
        waiting -= offsets.size();
        offsets.stream().map(offset -> offset / PAGE_OFFSETS).distinct().forEach(number -> {
            Page page = pages.get(number);
            changed.add(number);
            if (page.waiting.isEmpty()) {
                dueTimesOnHeap -= pages.remove(number).dueTimes.length;
                onHeap.remove(number);
            } else if (page.dueTimes.length > 0) {
                page.nextDue = page.waiting.stream()
                        .mapToLong(position -> page.dueTimes[position])
                        .min()
                        .orElseThrow();
            }
        });
    }

    /** Nothing of a page whose times are stored is due before this. */
    synchronized void postpone(long number, long dueAt) {
        Page page = pages.get(number);
        if (page != null) {
            setDueTimes(page, page.allDueTimes());
            page.nextDue = dueAt;
            changed.add(number);
        }
    }

    synchronized boolean isOnHeap(long number) {
        return onHeap.contains(number);
    }

    synchronized void stored(long number, long offset) {
        Page page = pages.get(number);
        page.storedAt = offset;
        setDueTimes(page, new long[0]);
        onHeap.remove(number);
        changed.add(number);
    }

    public PartitionId log() {
        return log;
    }

    public synchronized long waiting() {
        return waiting;
    }

    /** An estimate. */
    synchronized long heapBytes() {
        return (long) pages.size() * PAGE_HEAP_BYTES + dueTimesOnHeap * Long.BYTES;
    }

    /** {@link Long#MAX_VALUE} where nothing waits. A page's due times lie behind its messages, and so stay as long as they do. */
    public synchronized long firstWaiting() {
        return pages.isEmpty()
                ? Long.MAX_VALUE
                : pages.firstKey() * PAGE_OFFSETS
                        + pages.firstEntry().getValue().waiting.nextSetBit(0);
    }

    /** Whether {@link #due} or {@link #full} may have something. */
    public synchronized boolean hasWork(long now) {
        return nextDue <= now || onHeap.size() > 1;
    }

    /** The earliest pages that may have something due. */
    public synchronized List<PageView> due(long now) {
        nextDue = pages.values().stream().mapToLong(page -> page.nextDue).min().orElse(Expiry.NEVER);
        return pages.entrySet().stream()
                .filter(page -> page.getValue().nextDue <= now)
                .sorted(Comparator.comparingLong(page -> page.getValue().nextDue))
                .limit(DUE_PAGES_MAX)
                .map(page -> view(page.getKey()))
                .toList();
    }

    /** Some pages whose due times are to be stored: nothing is added to them any more. */
    public synchronized List<PageView> full(int max) {
        return onHeap.stream()
                .limit(Math.min(max, Math.max(0, onHeap.size() - 1)))
                .map(this::view)
                .toList();
    }

    private PageView view(long number) {
        Page page = pages.get(number);
        long[] dueTimes = page.allDueTimes();
        return new PageView(
                log,
                number,
                page.nextDue,
                (BitSet) page.waiting.clone(),
                page.storedAt == ON_HEAP ? Optional.empty() : Optional.of(new Place(log, page.storedAt)),
                Packer.pack(out -> packNumbers(out, dueTimes)));
    }

    synchronized void clear() {
        changed.addAll(pages.keySet());
        pages.clear();
        onHeap.clear();
        waiting = 0;
        dueTimesOnHeap = 0;
    }

    synchronized void takeChanges(TableChanges<PageKey, ByteBuffer> changes) {
        changed.forEach(number -> changes.set(
                new PageKey("", log, number),
                Optional.ofNullable(pages.get(number)).map(page -> Packer.pack(page::pack))));
        changed.clear();
    }
}
