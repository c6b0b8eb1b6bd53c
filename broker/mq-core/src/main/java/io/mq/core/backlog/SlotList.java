package io.mq.core.backlog;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.RandomAccess;

/**
 * A list of slots in offset order, stored in a gap buffer: the array's free space stays where the last change was.
 * Workers ack runs of consecutive messages, so only the first removal of a run moves other slots.
 */
final class SlotList extends AbstractList<Slot> implements RandomAccess {
    private Slot[] array = new Slot[8];
    private int gapStart;
    private int gapLength = array.length;

    @Override
    public int size() {
        return array.length - gapLength;
    }

    @Override
    public Slot get(int index) {
        return array[index < gapStart ? index : index + gapLength];
    }

    /** Returns the index of the first slot at or after an offset. */
    int ceilingIndex(long offset) {
        int size = size();
        if (size == 0 || get(size - 1).offset < offset) {
            return size;
        }
        // The offsets around the last change are usually consecutive, so the index can be computed.
        int near = Math.min(gapStart, size - 1);
        long guess = near + offset - get(near).offset;
        return guess >= 0 && guess < size && get((int) guess).offset == offset ? (int) guess : binarySearch(offset);
    }

    private int binarySearch(long offset) {
        int low = 0;
        for (int high = size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (get(middle).offset < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    void insert(Slot slot) {
        if (gapLength == 0) {
            resize(1 + size() / 2);
        }
        moveGap(ceilingIndex(slot.offset));
        array[gapStart++] = slot;
        gapLength--;
        modCount++;
    }

    /** Removes a slot, which must be in the list. */
    void delete(Slot slot) {
        moveGap(ceilingIndex(slot.offset));
        array[gapStart + gapLength] = null;
        gapLength++;
        modCount++;
    }

    void trimToSize() {
        if (gapLength > 0) {
            resize(0);
        }
    }

    private void resize(int newGapLength) {
        moveGap(size());
        array = Arrays.copyOf(array, size() + newGapLength);
        gapLength = newGapLength;
    }

    /** Clears the vacated cells, whose stale references would keep deleted slots in memory. */
    private void moveGap(int index) {
        int gapEnd = gapStart + gapLength;
        int newGapEnd = index + gapLength;
        if (index < gapStart) {
            System.arraycopy(array, index, array, newGapEnd, gapStart - index);
            Arrays.fill(array, index, Math.min(gapStart, newGapEnd), null);
        } else if (index > gapStart) {
            System.arraycopy(array, gapEnd, array, gapStart, index - gapStart);
            Arrays.fill(array, Math.max(gapEnd, index), newGapEnd, null);
        }
        gapStart = index;
    }
}
