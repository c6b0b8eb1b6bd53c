package io.mq.core.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Seeds;
import io.mq.core.command.LogPosition;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.state.SampleRows;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.producer.ProducerSequences;
import io.mq.core.state.producer.ProducerSequences.StoredBatch;
import io.mq.core.state.producer.ProducerState;
import io.mq.core.state.queue.Backlogs;
import io.mq.core.state.queue.DelayIndexes;
import io.mq.core.state.queue.PageKey;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.TableDelta;
import io.mq.core.storage.LogState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract tests that every {@link CheckpointStore} implementation must pass. */
public abstract class CheckpointStoreContract {

    private static final Instant TIME = Instant.ofEpochMilli(1_767_225_600_123L);
    private static final TopicConfig FULL_CONFIG = new TopicConfig(
            Optional.of(Duration.ofMillis(1)), OptionalLong.of(1), OptionalInt.of(1), Optional.of(true));
    private static final TopicConfig LARGEST_CONFIG = new TopicConfig(
            Optional.of(TopicConfig.FOREVER),
            OptionalLong.of(TopicConfig.UNLIMITED),
            OptionalInt.of(Integer.MAX_VALUE),
            Optional.of(false));

    private static final ProducerSequences ONE_BATCH = new ProducerSequences(4, List.of(new StoredBatch(1, 3, 8)));

    @TempDir
    protected Path temporary;

    private CheckpointStore store;

    /** Opens the store in a directory that does not exist at first. Reopening it must find the saved state. */
    protected abstract CheckpointStore open(Path directory) throws IOException;

    @BeforeEach
    void openStore() throws IOException {
        store = open(temporary.resolve("checkpoint"));
    }

    @AfterEach
    void closeStore() throws IOException {
        store.close();
    }

    private void reopen() throws IOException {
        store.close();
        store = open(temporary.resolve("checkpoint"));
    }

    /** Saves the delta, and checks the store's content before and after reopening it. */
    private void assertSaved(StateDelta delta, StateImage expected) throws IOException {
        store.save(delta);
        assertThat(store.load()).isEqualTo(expected);
        reopen();
        assertThat(store.load()).isEqualTo(expected);
    }

    /** Saves the changes to an empty store, and checks its content. */
    private void assertSaved(Deltas everything) throws IOException {
        assertSaved(everything.delta(), everything.image());
    }

    private static Topic topic(int id, String name) {
        return new Topic(id, name, 2, TopicConfig.DEFAULTS, 4096, TIME);
    }

    private static GroupOffset offset(String group, PartitionId partition, long offset) {
        return new GroupOffset(group, partition, offset, "note", TIME);
    }

    @Test
    void termAndIndexOfTheLastCommandAreKept() throws IOException {
        LogPosition applied = new LogPosition(1L << 40, 1L << 50);
        store.save(Deltas.at(applied, 1).delta());
        assertThat(store.load().applied()).isEqualTo(applied);
    }

    @Test
    void newStoreIsEmpty() throws IOException {
        assertThat(store.load()).isEqualTo(StateImage.EMPTY);
        reopen();
        assertThat(store.load()).isEqualTo(StateImage.EMPTY);
    }

    @Test
    void replaceDiscardsAllPreviousState() throws IOException {
        Topic before = topic(1, "before");
        store.save(Deltas.at(10, 2)
                .with(before)
                .with(before.partition(0), new LogState(3, 9, 5, 1000, 7))
                .with(offset("billing", before.partition(1), 7))
                .with(new ProducerState(5, 1, 9))
                .with(new ProducerSequences.Key(5, before.partition(0)), new ProducerSequences(3, List.of()))
                .delta());
        Topic after = topic(4, "after");
        StateImage image = Deltas.at(new LogPosition(3, 20), 5)
                .with(after)
                .with(after.partition(0), new LogState(1, 2, 0, 100, 9))
                .with(offset("shipping", after.partition(0), 1))
                .with(new ProducerState(6, 2, 10))
                .with(
                        new ProducerSequences.Key(6, after.partition(1)),
                        new ProducerSequences(4, List.of(new StoredBatch(1, 3, 8))))
                .image();
        store.replace(image);
        assertThat(store.load()).isEqualTo(image);
        reopen();
        assertThat(store.load()).isEqualTo(image);
        store.replace(StateImage.EMPTY);
        assertThat(store.load()).isEqualTo(StateImage.EMPTY);
    }

    @Test
    void savedStateSurvivesReopening() throws IOException {
        Topic topic = topic(1, "orders");
        LogState log = new LogState(3, 9, 5, 1000, TIME.toEpochMilli());
        GroupOffset offset = offset("billing", topic.partition(1), 7);
        assertSaved(Deltas.at(42, 2).with(topic).with(topic.partition(1), log).with(offset));
    }

    @Test
    void deltaLeavesOtherRowsUnchanged() throws IOException {
        Topic a = topic(1, "a");
        Topic b = topic(2, "b");
        LogState first = new LogState(0, 1, 0, 100, 1);
        LogState second = new LogState(0, 2, 0, 200, 2);
        store.save(Deltas.at(1, 3)
                .with(a)
                .with(b)
                .with(a.partition(0), first)
                .with(b.partition(0), first)
                .with(offset("g", a.partition(0), 1))
                .with(offset("g", b.partition(0), 1))
                .delta());
        Topic altered = a.with(5, FULL_CONFIG);
        assertSaved(
                Deltas.at(2, 3)
                        .with(altered)
                        .with(b.partition(0), second)
                        .with(offset("g", a.partition(0), 9))
                        .delta(),
                Deltas.at(2, 3)
                        .with(altered, b)
                        .with(a.partition(0), first)
                        .with(b.partition(0), second)
                        .with(offset("g", a.partition(0), 9), offset("g", b.partition(0), 1))
                        .image());
    }

    @Test
    void saveLeavesAnEarlierImageUnchanged() throws IOException {
        Deltas first = Deltas.at(1, 2).with(topic(1, "a"));
        store.replace(first.image());
        StateImage loaded = store.load();

        store.save(Deltas.at(2, 3).with(topic(2, "b")).delta());

        assertThat(loaded).isEqualTo(first.image());
    }

    @Test
    void emptyDeltaAdvancesTheAppliedIndex() throws IOException {
        Topic a = topic(1, "a");
        store.save(Deltas.at(1, 2).with(a).delta());
        assertSaved(
                Deltas.at(1L << 40, 3).delta(), Deltas.at(1L << 40, 3).with(a).image());
    }

    @Test
    void deltaDeletesOnlyTheRemovedRows() throws IOException {
        Topic a = topic(1, "a");
        Topic b = topic(2, "b");
        LogState log = new LogState(0, 1, 0, 100, 1);
        ProducerState producer = new ProducerState(5, 1, 9);
        ProducerSequences.Key key = new ProducerSequences.Key(5, a.partition(0));
        ProducerSequences.Key other = new ProducerSequences.Key(5, b.partition(0));
        store.save(Deltas.at(1, 3)
                .with(a, b)
                .with(a.partition(0), log)
                .with(b.partition(0), log)
                .with(offset("g", a.partition(0), 1), offset("h", a.partition(0), 1), offset("g", b.partition(0), 1))
                .with(producer)
                .with(new ProducerState(6, 1, 9))
                .with(key, ONE_BATCH)
                .with(other, ONE_BATCH)
                .delta());
        assertSaved(
                Deltas.at(2, 3)
                        .without(a)
                        .without(a.partition(0))
                        .without(offset("g", a.partition(0), 1))
                        .without(producer)
                        .without(key)
                        .delta(),
                Deltas.at(2, 3)
                        .with(b)
                        .with(b.partition(0), log)
                        .with(offset("h", a.partition(0), 1), offset("g", b.partition(0), 1))
                        .with(new ProducerState(6, 1, 9))
                        .with(other, ONE_BATCH)
                        .image());
    }

    @Test
    void recreatedTopicReplacesDeletedTopicWithTheSameName() throws IOException {
        Topic old = topic(1, "a");
        store.save(Deltas.at(1, 2).with(old).delta());
        Topic anew = topic(2, "a");
        assertSaved(
                Deltas.at(2, 3).without(old).with(anew).delta(),
                Deltas.at(2, 3).with(anew).image());
    }

    @Test
    void removingMissingRowsSucceeds() throws IOException {
        Topic never = topic(4, "never saved");
        assertSaved(Deltas.at(1, 5)
                .without(never)
                .without(never.partition(0))
                .without(offset("never seen", never.partition(0), 1))
                .without(new ProducerSequences.Key(7, never.partition(0))));
    }

    @Test
    void saveIsIdempotent() throws IOException {
        Topic a = topic(1, "a");
        Deltas everything =
                Deltas.at(7, 2).with(a).with(a.partition(0), LogState.NEW).with(offset("g", a.partition(0), 1));
        store.save(everything.delta());
        assertSaved(everything);
    }

    @Test
    void placementsGroupsAndPagesAreKept() throws IOException {
        StateImage image = SampleRows.withQueueSettings(SampleRows.withPlacementAndGroup(StateImage.EMPTY))
                .with(Backlogs.PAGES, Map.of(new PageKey("g", new PartitionId(1, 2), -1), ByteBuffer.allocate(200_000)))
                .with(
                        DelayIndexes.PAGES,
                        Map.of(new PageKey("", new PartitionId(1, -2), 1L << 40), ByteBuffer.allocate(1)));

        store.replace(image);

        assertThat(store.load()).isEqualTo(image);
    }

    @Test
    void extremeValuesAreKept() throws IOException {
        Topic longest = new Topic(
                Integer.MAX_VALUE, "x".repeat(249), 100_000, LARGEST_CONFIG, Integer.MAX_VALUE, Instant.EPOCH);
        Topic shortest = new Topic(1, "-", 1, FULL_CONFIG, 1, Instant.ofEpochMilli(Long.MAX_VALUE / 1_000_000));
        LogState log =
                new LogState(Long.MAX_VALUE - 1, Long.MAX_VALUE, Long.MAX_VALUE - 2, Integer.MAX_VALUE, Long.MAX_VALUE);
        GroupOffset offset = new GroupOffset(
                "g".repeat(249), new PartitionId(Integer.MAX_VALUE, 99_999), Long.MAX_VALUE, "", Instant.EPOCH);
        assertSaved(Deltas.at(Long.MAX_VALUE, Integer.MAX_VALUE)
                .with(longest, shortest)
                .with(longest.partition(99_999), log)
                .with(offset));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " ", "trailing ", "'; DROP TABLE offsets; --", "日本 😀", "\0", "line\nbreak", "\\", "%_"})
    void offsetMetadataWithSpecialCharactersIsPersisted(String metadata) throws IOException {
        Topic a = topic(1, "a");
        GroupOffset offset = new GroupOffset("g", a.partition(0), 1, metadata, TIME);
        assertSaved(Deltas.at(1, 2).with(a).with(offset));
    }

    /** The limit on a committed offset's metadata is configurable, so the store must cope with very long values. */
    @Test
    void longestMetadataIsKept() throws IOException {
        Topic a = topic(1, "a");
        GroupOffset offset = new GroupOffset("g", a.partition(0), 1, "€".repeat(1_000_000), TIME);
        assertSaved(Deltas.at(1, 2).with(a).with(offset));
    }

    @Test
    void namesAreCaseSensitive() throws IOException {
        Topic upper = topic(1, "Orders");
        Topic lower = topic(2, "orders");
        assertSaved(Deltas.at(1, 3)
                .with(upper, lower)
                .with(offset("G", lower.partition(0), 1), offset("g", lower.partition(0), 2)));
    }

    @Test
    void largeDeltaIsSavedAsAWhole() throws IOException {
        Topic wide = new Topic(1, "wide", 2000, TopicConfig.DEFAULTS, 4096, TIME);
        Deltas come = Deltas.at(1, 2).with(wide);
        Deltas gone = Deltas.at(2, 2).without(wide);
        for (int i = 0; i < 2000; i++) {
            PartitionId partition = wide.partition(i);
            come.with(partition, new LogState(0, i, 0, i, i)).with(offset("g", partition, i));
            gone.without(partition).without(offset("g", partition, i));
        }
        assertSaved(come);
        assertSaved(gone);
    }

    @Test
    void topicKeysArePersisted() throws IOException {
        TopicKey first = new TopicKey(1, Long.MIN_VALUE, 1, new byte[] {1, 2, 3});
        TopicKey last = new TopicKey(Integer.MAX_VALUE, -1, Long.MAX_VALUE, new byte[32_000]);
        StateDelta both = new StateDelta.Builder()
                .nextTopicId(2)
                .add(TopicKeys.KEYS, new TableDelta<>(Set.of(), Map.of(first.id(), first, last.id(), last)))
                .at(LogPosition.of(1));
        StateImage empty = new StateImage(LogPosition.of(1), 2);
        assertSaved(both, empty.with(TopicKeys.KEYS, Map.of(first.id(), first, last.id(), last)));
        TopicKey wrappedAnew = new TopicKey(first.topicId(), first.id(), 7, new byte[] {4});
        StateDelta changed = new StateDelta.Builder()
                .nextTopicId(2)
                .add(TopicKeys.KEYS, new TableDelta<>(Set.of(last.id()), Map.of(first.id(), wrappedAnew)))
                .at(LogPosition.of(1));
        assertSaved(changed, empty.with(TopicKeys.KEYS, Map.of(first.id(), wrappedAnew)));
    }

    @Test
    void producersAndTheirSequencesAreKept() throws IOException {
        Topic topic = topic(1, "a");
        ProducerState first = new ProducerState(Long.MIN_VALUE, 1, 1);
        ProducerState last = new ProducerState(-1, Integer.MAX_VALUE, Long.MAX_VALUE);
        ProducerSequences full = new ProducerSequences(
                -5,
                IntStream.range(0, ProducerSequences.RECENT_MAX)
                        .mapToObj(i -> new StoredBatch(i - 8, Integer.MAX_VALUE - i, Long.MAX_VALUE - i))
                        .toList());
        ProducerSequences.Key key = new ProducerSequences.Key(last.id(), topic.partition(1));
        assertSaved(Deltas.at(1, 2)
                .with(first)
                .with(last)
                .with(key, full)
                .with(new ProducerSequences.Key(first.id(), topic.partition(0)), new ProducerSequences(7, List.of())));
        ProducerState later = new ProducerState(last.id(), 2, 3);
        assertSaved(
                Deltas.at(2, 2)
                        .with(later)
                        .with(key, ONE_BATCH)
                        .without(first)
                        .without(new ProducerSequences.Key(first.id(), topic.partition(0)))
                        .delta(),
                Deltas.at(2, 2).with(later).with(key, ONE_BATCH).image());
    }

    /** Saving two deltas one after the other gives the same state as merging them and saving the result. */
    @Test
    void savingMergedDeltasEqualsSavingThemSeparately() throws IOException {
        int[] directories = new int[1];
        Seeds.forEach(10, random -> {
            Path directory = temporary.resolve("merge" + directories[0]++);
            try (CheckpointStore parts = open(directory.resolve("parts"));
                    CheckpointStore merged = open(directory.resolve("merged"))) {
                StateDelta waiting = null;
                for (int i = 1; i <= 20; i++) {
                    StateDelta delta = Deltas.any(i, random);
                    parts.save(delta);
                    waiting = waiting == null ? delta : waiting.followedBy(delta);
                    if (random.nextInt(4) == 0) {
                        merged.save(waiting);
                        waiting = null;
                        assertThat(merged.load()).isEqualTo(parts.load());
                    }
                }
            }
        });
    }

    @Test
    void storeMayBeClosedTwice() throws IOException {
        store.save(Deltas.at(1, 1).delta());
        store.close();
        store.close();
        reopen();
        assertThat(store.load().applied()).isEqualTo(LogPosition.of(1));
    }
}
