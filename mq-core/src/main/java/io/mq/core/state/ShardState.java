package io.mq.core.state;

import io.mq.batch.RecordBatch;
import io.mq.core.command.BarrierCommand;
import io.mq.core.command.Command;
import io.mq.core.command.LogPosition;
import io.mq.core.command.PaddingCommand;
import io.mq.core.command.StateMachine;
import io.mq.core.error.BrokerException;
import io.mq.core.file.CorruptFileException;
import io.mq.core.message.Topic;
import io.mq.core.storage.LogStorage;
import io.mq.core.storage.ShardDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.Optional;
import java.util.Set;

/**
 * All state of a shard that survives a restart, changed by commands alone. The same commands in the same order give an
 * equal state and byte-identical segments, on whatever machine and at whatever time.
 *
 * <p>The state consists of {@linkplain StatePart parts}, which have the rules; what is here holds for all of them.
 *
 * <p>{@link #apply}, {@link #reveal}, {@link #takeDelta} and {@link #replaceBy} belong to one thread at a time; the views
 * ({@link #catalog}, {@link #logs}, {@link #offsets}, {@link #producers}, {@link #access}, {@link #keys}) may be read by
 * any.
 */
public final class ShardState implements StateMachine {

    private final Catalog catalog;
    private final ProducerStates producers;
    private final Logs logs;
    private final GroupOffsets offsets;
    private final GroupRecords groups = new GroupRecords();
    private final FeatureLevel level = new FeatureLevel();
    private final AppliedChecksum checksum = new AppliedChecksum(level);
    private final AccessState access = new AccessState();
    private final TopicKeys keys;
    private final Backlogs backlogs;
    private final Timetables timetables;

    /** The catalog is the first to forget a topic and the last to have it: whoever finds one there finds all of it. */
    private final List<StatePart> parts = new ArrayList<>();

    private final Rules rules = new Rules();
    private StateListener listener = StateListener.NONE;

    private ShardState(ShardDirectory directory, LogStorage storage) {
        catalog = new Catalog(parts, () -> listener);
        producers = new ProducerStates(catalog);
        keys = new TopicKeys(catalog, level);
        logs = new Logs(directory, storage, producers, keys, () -> listener);
        offsets = new GroupOffsets(logs, groups, this::backlogs, () -> listener);
        backlogs = new Backlogs(catalog, logs, offsets, () -> listener);
        timetables = new Timetables(catalog, logs);
        logs.usedBy(backlogs);
        logs.usedBy(timetables);
        parts.addAll(List.of(
                catalog,
                offsets,
                backlogs,
                timetables,
                producers,
                logs,
                // Before the level, in whose table it is kept.
                checksum,
                level,
                access,
                keys,
                groups,
                new Placements(level)));
        parts.forEach(part -> part.addRules(rules));
        rules.on(BarrierCommand.class, barrier -> true).on(PaddingCommand.class, padding -> true);
        rules.requireComplete();
    }

    /**
     * The state as a checkpoint has it, for the replay of what came later; {@link #completeRecovery} must follow.
     *
     * @throws CorruptFileException where a log holds less than the checkpoint had forced
     */
    public static ShardState restore(StateImage image, ShardDirectory directory, LogStorage storage)
            throws IOException {
        ShardState state = new ShardState(directory, storage);
        state.load(image);
        return state;
    }

    private void load(StateImage image) throws IOException {
        for (ListIterator<StatePart> rest = parts.listIterator(parts.size()); rest.hasPrevious(); ) {
            rest.previous().load(image);
        }
    }

    /** Forgets everything and deletes all logs; {@link #replaceBy} must follow. */
    public void discard() throws IOException {
        List<Topic> topics = catalog.topics();
        for (StatePart part : parts) {
            part.clear();
        }
        // What had changed of all that is of no use to any checkpoint.
        parts.forEach(part -> part.takeChanges(new StateDelta.Builder()));
        topics.forEach(listener::topicDiscarded);
    }

    /** Takes the state as another node's checkpoint has it, whose segments have been put in place. */
    public void replaceBy(StateImage image) throws IOException {
        load(image);
        catalog.topics().forEach(listener::topicChanged);
    }

    /**
     * Call after the journal has been replayed: what logs hold beyond that was never acknowledged, and goes.
     *
     * @return how many bytes were cut off
     * @throws CorruptFileException where a log lacks a segment that it should have
     */
    public long completeRecovery() throws IOException {
        return logs.completeRecovery();
    }

    /** Says who is told of changes from now on; to be called before commands are applied by another thread. */
    public void setListener(StateListener listener) {
        this.listener = listener;
    }

    /** Whether a full disk keeps applied messages from readers. */
    public boolean isStalled() {
        return logs.isStalled();
    }

    /**
     * Whether a topic has been deleted, and not just not been created yet. Only for who looks at the state while nothing is
     * applied.
     */
    public boolean hasDeleted(int topicId) {
        return catalog.hasDeleted(topicId);
    }

    public Catalog catalog() {
        return catalog;
    }

    public Logs logs() {
        return logs;
    }

    public GroupOffsets offsets() {
        return offsets;
    }

    public GroupRecords groups() {
        return groups;
    }

    public Backlogs backlogs() {
        return backlogs;
    }

    public Timetables timetables() {
        return timetables;
    }

    public ProducerStates producers() {
        return producers;
    }

    public FeatureLevel level() {
        return level;
    }

    public AppliedChecksum checksum() {
        return checksum;
    }

    public AccessState access() {
        return access;
    }

    public TopicKeys keys() {
        return keys;
    }

    /** Whether nothing was ever stored here. Only for who looks at the state while nothing is applied. */
    public boolean isNew() {
        return catalog.isNew();
    }

    /** Begins with the newest feature level: for a new state that no other node has a part in. */
    public void beginWithNewestLevel() {
        level.beginWithNewest();
    }

    @Override
    public int featureLevel() {
        return level.level();
    }

    @Override
    public <R> R apply(long index, Command<R> command) {
        try {
            R answer = rules.apply(command);
            checksum.answered(answer);
            return answer;
        } catch (BrokerException refusal) {
            checksum.refused();
            throw refusal;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void entryApplied(long index, int crc) {
        checksum.entryApplied(index, crc);
    }

    @Override
    public boolean reveal() {
        try {
            return logs.reveal();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Set<RecordBatch> forceIntoSegments(int bytesMin) {
        try {
            return logs.forceIntoSegments(bytesMin);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * What changed since the last call, for a checkpoint.
     *
     * @return empty while a full disk keeps applied batches from their segments: a checkpoint must not count on them
     */
    public Optional<StateDelta> takeDelta(LogPosition applied) {
        if (logs.hasUnrevealed()) {
            return Optional.empty();
        }
        StateDelta.Builder delta = new StateDelta.Builder();
        parts.forEach(part -> part.takeChanges(delta));
        return Optional.of(delta.complete(applied));
    }
}
