package io.mq.core.backlog;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.stream.LongStream;

/** A part of the {@link EarlyOffsets}. Both kinds have about the same size, and a checkpoint tells them apart by length. */
sealed interface EarlyPage {
    int OFFSETS = 4096;

    /** Returns the offset after the page, which is a multiple of {@link #OFFSETS}. */
    long end();

    /** Returns {@link #end} if the page has no offset from {@code from} on. */
    long nextPresent(long from);

    /** @param from an offset within the page */
    long nextAbsent(long from);

    long countBelow(long offset);

    void add(long offset);

    void removeBelow(long offset);

    /** Returns the page as a run, unless it lacks too many offsets. */
    Optional<Run> asRun();

    ByteBuffer pack();

    static EarlyPage unpack(long number, ByteBuffer content) {
        return content.remaining() == Run.PACKED_BYTES
                ? Run.unpack(content.duplicate())
                : new Bitmap(number * OFFSETS, BitSet.valueOf(content));
    }

    /** One bit for each of {@link #OFFSETS} offsets. Stored as up to 512 bytes. */
    record Bitmap(long start, BitSet bits) implements EarlyPage {
        private int bitOf(long offset) {
            return Math.clamp(offset - start, 0, OFFSETS);
        }

        @Override
        public long end() {
            return start + OFFSETS;
        }

        @Override
        public long nextPresent(long from) {
            int bit = bits.nextSetBit(bitOf(from));
            return bit < 0 ? end() : start + bit;
        }

        @Override
        public long nextAbsent(long from) {
            return start + bits.nextClearBit(bitOf(from));
        }

        @Override
        public long countBelow(long offset) {
            return (offset >= end() ? bits : bits.get(0, bitOf(offset))).cardinality();
        }

        @Override
        public void add(long offset) {
            bits.set(bitOf(offset));
        }

        @Override
        public void removeBelow(long offset) {
            bits.clear(0, bitOf(offset));
        }

        @Override
        public Optional<Run> asRun() {
            if (OFFSETS - bits.cardinality() > Run.HOLES_MAX) {
                return Optional.empty();
            }
            LongStream holes =
                    LongStream.iterate(nextAbsent(start), hole -> hole < end(), hole -> nextAbsent(hole + 1));
            return Optional.of(new Run(start, end(), holes.toArray()));
        }

        @Override
        public ByteBuffer pack() {
            return ByteBuffer.wrap(bits.toByteArray());
        }
    }

    /**
     * All offsets of a range of any length, except for a few holes. Stored as 64-bit numbers: the start, the end, the
     * number of holes and the holes, padded to {@link #PACKED_BYTES}.
     */
    final class Run implements EarlyPage {
        private static final int HOLES_MAX = 62;
        private static final int PACKED_BYTES = (3 + HOLES_MAX) * Long.BYTES;

        private final long end;
        private long start;

        /** In ascending order. */
        private long[] holes;

        private Run(long start, long end, long[] holes) {
            this.start = start;
            this.end = end;
            this.holes = holes;
        }

        /** Returns the union of both runs, if they are adjacent and their holes fit into one. */
        Optional<Run> followedBy(Run later) {
            if (end != later.start || holes.length + later.holes.length > HOLES_MAX) {
                return Optional.empty();
            }
            LongStream all = LongStream.concat(Arrays.stream(holes), Arrays.stream(later.holes));
            return Optional.of(new Run(start, later.end, all.toArray()));
        }

        /** @param boundary a multiple of {@link #OFFSETS} within the run */
        Run endingAt(long boundary) {
            return new Run(start, boundary, Arrays.copyOf(holes, holesBelow(boundary)));
        }

        private int holesBelow(long offset) {
            int index = Arrays.binarySearch(holes, offset);
            return index < 0 ? -index - 1 : index;
        }

        @Override
        public long end() {
            return end;
        }

        @Override
        public long nextPresent(long from) {
            long offset = Math.max(from, start);
            while (Arrays.binarySearch(holes, offset) >= 0) {
                offset++;
            }
            return Math.min(offset, end);
        }

        @Override
        public long nextAbsent(long from) {
            if (from < start) {
                return from;
            }
            int index = holesBelow(from);
            return index < holes.length ? holes[index] : end;
        }

        @Override
        public long countBelow(long offset) {
            return Math.max(0, Math.min(offset, end) - start) - holesBelow(offset);
        }

        @Override
        public void add(long offset) {
            holes = Arrays.stream(holes).filter(hole -> hole != offset).toArray();
        }

        @Override
        public void removeBelow(long offset) {
            start = Math.max(start, Math.min(offset, end));
            holes = Arrays.copyOfRange(holes, holesBelow(start), holes.length);
        }

        @Override
        public Optional<Run> asRun() {
            return Optional.of(this);
        }

        @Override
        public ByteBuffer pack() {
            ByteBuffer out = ByteBuffer.allocate(PACKED_BYTES);
            out.asLongBuffer().put(start).put(end).put(holes.length).put(holes);
            return out;
        }

        private static Run unpack(ByteBuffer in) {
            Run run = new Run(in.getLong(), in.getLong(), new long[(int) in.getLong()]);
            in.asLongBuffer().get(run.holes);
            return run;
        }
    }
}
