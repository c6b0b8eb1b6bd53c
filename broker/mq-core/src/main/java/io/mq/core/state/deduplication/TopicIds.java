package io.mq.core.state.deduplication;

import io.mq.core.message.topic.DeduplicationId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The deduplication ids of one topic in one shard: pages in the order of publication, and a hash table with linear
 * probing that points into them. There is no object per id, because millions of them would slow down the garbage
 * collector. Thread-safe.
 */
final class TopicIds {
    /** A cell holds an entry's number plus one in this many bits. The other bits repeat part of the id. */
    private static final int NUMBER_BITS = 48;

    private static final long NUMBER_MASK = (1L << NUMBER_BITS) - 1;
    private static final int CELLS_MIN = 8;

    private final int topicId;
    private final NavigableMap<Long, IdPage> pages = new TreeMap<>();

    /** The cells of removed pages stay until the next rebuild. */
    private long[] cells;

    private int usedCells;
    private int size;

    TopicIds(int topicId, Map<Long, ByteBuffer> stored) {
        this.topicId = topicId;
        stored.forEach((number, page) -> pages.put(number, new IdPage(topicId, page)));
        size = pages.values().stream().mapToInt(IdPage::size).sum();
        rebuild();
    }

    synchronized int size() {
        return size;
    }

    /** If the clock has stepped back, an id can have several open windows. Every replica must then find the same one. */
    synchronized Optional<RememberedId> find(DeduplicationId id, long now) {
        RememberedId latest = null;
        for (int at = Math.floorMod(id.low(), cells.length); cells[at] != 0; at = (at + 1) % cells.length) {
            RememberedId entry = (cells[at] ^ id.low()) >>> NUMBER_BITS == 0 ? entryOf(cells[at]) : null;
            if (entry != null
                    && entry.id().equals(id)
                    && entry.expiresAt() > (latest == null ? now : latest.expiresAt())) {
                latest = entry;
            }
        }
        return Optional.ofNullable(latest);
    }

    /** Returns null, or another id's entry, if the cell's page was removed. */
    private RememberedId entryOf(long cell) {
        long number = (cell & NUMBER_MASK) - 1;
        IdPage page = pages.get(number / IdPage.ENTRIES_MAX);
        int index = (int) (number % IdPage.ENTRIES_MAX);
        return page != null && index < page.size() ? page.get(index) : null;
    }

    /** Returns the number of the page that has changed. */
    synchronized long add(RememberedId entry) {
        if (usedCells >= cells.length / 4 * 3) {
            rebuild();
        }
        if (pages.isEmpty() || pages.lastEntry().getValue().isClosed(entry.appendedAt())) {
            pages.put(pages.isEmpty() ? 0 : pages.lastKey() + 1, new IdPage(topicId));
        }
        long number = pages.lastKey();
        IdPage page = pages.get(number);
        index(entry.id().low(), number, page.size());
        page.add(entry);
        size++;
        return number;
    }

    private void index(long hash, long pageNumber, int index) {
        int at = Math.floorMod(hash, cells.length);
        while (cells[at] != 0) {
            at = (at + 1) % cells.length;
        }
        cells[at] = (hash & ~NUMBER_MASK) | (pageNumber * IdPage.ENTRIES_MAX + index + 1);
        usedCells++;
    }

    private void rebuild() {
        cells = new long[CELLS_MIN + 2 * size];
        usedCells = 0;
        pages.forEach((number, page) -> {
            for (int i = 0; i < page.size(); i++) {
                index(page.hashAt(i), number, i);
            }
        });
    }

    synchronized List<Long> expiredPages(long now, long windowMillis) {
        return pages.entrySet().stream()
                .filter(page -> page.getValue().expiresAt(windowMillis) <= now)
                .map(Map.Entry::getKey)
                .toList();
    }

    synchronized void remove(List<Long> pageNumbers) {
        pageNumbers.forEach(number -> size -= pages.remove(number).size());
        if (cells.length > CELLS_MIN + 4L * size) {
            rebuild();
        }
    }

    synchronized Optional<ByteBuffer> storedPage(long number) {
        return Optional.ofNullable(pages.get(number)).map(IdPage::toStored);
    }
}
