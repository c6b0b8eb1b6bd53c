package io.mq.core.recover;

import io.mq.batch.RecordBatch;
import io.mq.core.command.Command;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.producer.AdoptProducerCommand;
import io.mq.core.command.producer.ExpireProducersCommand;
import io.mq.core.command.producer.OpenProducerCommand;
import io.mq.core.state.producer.KafkaSequences;
import io.mq.core.state.producer.ProducerSequences;
import io.mq.core.state.producer.ProducerState;
import io.mq.core.state.producer.ProducerStates;
import io.mq.core.state.table.StateImage;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Infers from a shard's final state what became of the journaled batches of idempotent producers. The journal also has
 * the batches that were fenced, out of sequence or repeated, and these must not take the place of lost ones.
 */
final class ProducerOutcomes {

    /** For each producer id, how often it has been opened up to each journal index that opens it. */
    private final Map<Long, NavigableMap<Long, Long>> opens = new HashMap<>();

    /** These maps hold journal indexes, by producer id. */
    private final Map<Long, Long> lastAdoptions = new HashMap<>();

    private final Map<Long, Long> lastExpiries = new HashMap<>();

    /** The last unbroken series of journal indexes. */
    private Range unbroken = new Range(0, 0);

    private StateImage image = StateImage.EMPTY;

    /** The indexes from which on every command is known, up to the state in {@link #image}. */
    private Range explained = new Range(0, 0);

    /** Must see the journal's entries in order. */
    void add(long index, List<Command<?>> commands) {
        unbroken = new Range(index == unbroken.end() ? unbroken.start() : index, index + 1);
        for (Command<?> command : commands) {
            if (command instanceof OpenProducerCommand open) {
                long count = opensBefore(index + 1, open.producerId()) + 1;
                opens.computeIfAbsent(open.producerId(), id -> new TreeMap<>()).put(index, count);
            } else if (command instanceof AdoptProducerCommand adopt) {
                lastAdoptions.put(adopt.producerId(), index);
            } else if (command instanceof ExpireProducersCommand expire) {
                expire.producerIds().forEach(id -> lastExpiries.put(id, index));
            }
        }
    }

    /** Supplies the complete state, without which no outcome is known. */
    void finish(StateImage complete, long appliedIndex) {
        if (unbroken.end() == appliedIndex + 1) {
            image = complete;
            explained = unbroken;
        }
    }

    /** Returns whether the command is an append that has certainly stored nothing. */
    boolean isRefused(long index, Command<?> command) {
        return command instanceof AppendCommand append
                && isRemembered(index, append.batch())
                && (isFenced(index, append.batch())
                        || findSequences(append)
                                .map(known -> known.excludes(append.batch()))
                                .orElse(true));
    }

    /** Returns the only base offset that the command's batch can have, if the state still shows it. */
    OptionalLong findOffset(long index, Command<?> command) {
        return command instanceof AppendCommand append && isRemembered(index, append.batch())
                ? findSequences(append)
                        .map(known -> known.findOffset(append.batch()))
                        .orElse(OptionalLong.empty())
                : OptionalLong.empty();
    }

    /** Returns how often the journal has opened a producer before an index. This needs no state. */
    long opensBefore(long index, long producerId) {
        Map.Entry<Long, Long> last =
                opens.getOrDefault(producerId, Collections.emptyNavigableMap()).lowerEntry(index);
        return last == null ? 0 : last.getValue();
    }

    /** Returns whether the batch has a producer that cannot have expired since. */
    private boolean isRemembered(long index, RecordBatch batch) {
        return batch.producerId() != 0
                && explained.overlaps(new Range(index, index + 1))
                && lastExpiries.getOrDefault(batch.producerId(), 0L) < index;
    }

    /** An open raises the epoch by at most one, while an adoption can skip epochs. */
    private boolean isFenced(long index, RecordBatch batch) {
        ProducerState producer = image.rows(ProducerStates.PRODUCERS).get(batch.producerId());
        if (producer == null
                || KafkaSequences.isMarked(batch.producerEpoch())
                || lastAdoptions.getOrDefault(producer.id(), 0L) >= index) {
            return false;
        }
        long laterOpens = opensBefore(Long.MAX_VALUE, producer.id()) - opensBefore(index, producer.id());
        return batch.producerEpoch() + laterOpens < producer.epoch();
    }

    private Optional<ProducerSequences> findSequences(AppendCommand append) {
        return Optional.ofNullable(image.rows(ProducerStates.SEQUENCES)
                .get(new ProducerSequences.Key(append.batch().producerId(), append.partition())));
    }
}
