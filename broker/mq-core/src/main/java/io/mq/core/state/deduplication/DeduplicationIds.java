package io.mq.core.state.deduplication;

import static io.mq.core.state.table.ColumnType.BYTES;
import static io.mq.core.state.table.ColumnType.INT;
import static io.mq.core.state.table.ColumnType.LONG;

import io.mq.core.command.deduplication.ExpireIdsCommand;
import io.mq.core.message.Place;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableChanges;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The deduplication ids of the messages in a shard. An id belongs to its topic, whatever the partition. Modified only by
 * the state machine thread; any thread may read.
 */
public final class DeduplicationIds implements StatePart {
    @SuppressWarnings("ByteBufferBackingArray") // A page spans its whole array.
    public static final StateTable<Key, ByteBuffer> PAGES = StateTable.<Key, ByteBuffer>named("deduplication_page")
            .key("topic_id", INT, Key::topicId)
            .key("page_no", LONG, Key::number)
            .value("content", BYTES, ByteBuffer::array)
            .readAs(row -> new Key(row.nextInt(), row.nextLong()), row -> ByteBuffer.wrap(row.nextBytes()));

    /** An id's entry and cells, and the copy of the entry while a snapshot is taken. */
    public static final int ID_HEAP_BYTES = 96;

    public record Key(int topicId, long number) {}

    private final Map<Integer, TopicIds> byTopic = new ConcurrentHashMap<>();
    private final Set<Key> changed = new HashSet<>();
    private final AtomicLong size = new AtomicLong();
    private final IntFunction<Optional<Topic>> topics;

    /** @param topics finds a topic by its id; needed only to expire ids */
    public DeduplicationIds(IntFunction<Optional<Topic>> topics) {
        this.topics = topics;
    }

    /** Returns an id's entry if its window is open. */
    public Optional<RememberedId> find(int topicId, DeduplicationId id, long now) {
        return Optional.ofNullable(byTopic.get(topicId)).flatMap(ids -> ids.find(id, now));
    }

    /** Outside a command, only an offline recovery may call this. */
    public void add(RememberedId entry) {
        int topicId = entry.place().log().topicId();
        TopicIds ids = byTopic.computeIfAbsent(topicId, first -> new TopicIds(topicId, Map.of()));
        changed.add(new Key(topicId, ids.add(entry)));
        size.incrementAndGet();
    }

    /** Includes expired ids that share a page with later ones. */
    public int countOf(int topicId) {
        TopicIds ids = byTopic.get(topicId);
        return ids == null ? 0 : ids.size();
    }

    public long heapBytes() {
        return size.get() * ID_HEAP_BYTES;
    }

    public boolean hasExpiredPages(long now) {
        return byTopic.entrySet().stream()
                .anyMatch(each -> !each.getValue()
                        .expiredPages(now, windowMillis(each.getKey()))
                        .isEmpty());
    }

    private long windowMillis(int topicId) {
        return topics.apply(topicId)
                .map(topic -> TopicSetting.DEDUPLICATION_WINDOW
                        .valueIn(topic.config())
                        .toMillis())
                .orElse(0L);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(
                ExpireIdsCommand.class,
                command -> List.copyOf(byTopic.keySet()).stream()
                        .mapToInt(topicId -> expire(topicId, command.now()))
                        .sum());
    }

    private int expire(int topicId, long now) {
        TopicIds ids = byTopic.get(topicId);
        List<Long> expired = ids.expiredPages(now, windowMillis(topicId));
        int before = ids.size();
        ids.remove(expired);
        size.addAndGet(ids.size() - before);
        expired.forEach(number -> changed.add(new Key(topicId, number)));
        if (ids.size() == 0) {
            byTopic.remove(topicId);
        }
        return expired.size();
    }

    /** Removes the ids of lost messages from the rows of {@link #PAGES}, so that the messages can be published again. */
    public static void forgetLost(Map<Key, ByteBuffer> rows, Predicate<Place> isLost) {
        rows.replaceAll((key, stored) -> {
            IdPage all = new IdPage(key.topicId, stored);
            IdPage kept = new IdPage(key.topicId);
            IntStream.range(0, all.size())
                    .mapToObj(all::get)
                    .filter(entry -> !isLost.test(entry.place()))
                    .forEach(kept::add);
            return kept.size() == all.size() ? stored : kept.toStored();
        });
        rows.values().removeIf(page -> !page.hasRemaining());
    }

    @Override
    public void load(StateImage image) {
        Map<Key, ByteBuffer> rows = image.rows(PAGES);
        rows.keySet().stream()
                .collect(Collectors.groupingBy(Key::topicId, Collectors.toMap(Key::number, rows::get)))
                .forEach((topicId, pages) -> byTopic.put(topicId, new TopicIds(topicId, pages)));
        size.set(byTopic.values().stream().mapToLong(TopicIds::size).sum());
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        TableChanges<Key, ByteBuffer> changes = new TableChanges<>();
        changed.forEach(key -> changes.set(
                key, Optional.ofNullable(byTopic.get(key.topicId)).flatMap(ids -> ids.storedPage(key.number))));
        changed.clear();
        delta.add(PAGES, changes.take());
    }

    @Override
    public void clear() {
        byTopic.clear();
        size.set(0);
    }

    @Override
    public void removeTopic(Topic topic) {
        if (byTopic.containsKey(topic.id())) {
            expire(topic.id(), Long.MAX_VALUE);
        }
    }
}
