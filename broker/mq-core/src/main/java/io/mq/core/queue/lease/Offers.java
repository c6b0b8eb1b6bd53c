package io.mq.core.queue.lease;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.message.QueueId;
import io.mq.core.queue.context.QueueContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the partitions that have work in one round of a {@link Dispatcher}, and whether its leases may be pipelined. */
final class Offers {

    private final QueueContext context;
    private final boolean isSelective;
    private final List<Offer> ifSerial = new ArrayList<>();
    private final List<Offer> ifPipelined = new ArrayList<>();
    private final Set<QueueId> stuck = new HashSet<>();
    private boolean hasStuckMessages;
    private boolean mayPipeline;
    private int open;

    /**
     * A partition that has work, and may read {@code unread} more messages from its log.
     *
     * @param isOpen false if its next command must wait for one in flight
     */
    record Offer(PartitionSource source, Forecast forecast, int unread, boolean isOpen) {

        QueueId queue() {
            return source.queue;
        }

        BacklogSummary summary() {
            return forecast.summary();
        }
    }

    /** @param isSelective whether some member has a {@link Selection} */
    Offers(QueueContext context, boolean isSelective, boolean mayPipeline) {
        this.context = context;
        this.isSelective = isSelective;
        this.mayPipeline = mayPipeline;
    }

    /** @param isStuck whether the partition's shard cannot commit */
    void examine(PartitionSource source, Backlog backlog, BacklogSummary summary, boolean isStuck) {
        if (isStuck) {
            stuck.add(source.queue);
        }
        if (source.download != null && source.download.blocks(summary)) {
            return;
        }
        Offer serial = offer(
                source,
                Forecast.unchanged(summary, context.intake().unread(backlog.id(), summary.next())),
                source.pipeline.isEmpty());
        if (!hasMessages(serial)) {
            source.download = null;
        } else if (isStuck) {
            hasStuckMessages = true;
        }
        if (isStuck
                || source.isBackingOff()
                || !context.memory().mayLease(summary)
                || source.awaitsSegmentWrite(backlog, summary)) {
            return;
        }
        Optional<Offer> pipelined = mayPipeline && source.pipeline.expectsChange(source.queue)
                ? source.pipeline
                        .forecast(backlog, summary)
                        .map(forecast -> offer(source, forecast, true))
                        .filter(this::hasMessages)
                : Optional.empty();
        if (hasMessages(serial) || summary.isDue()) {
            ifSerial.add(serial);
        } else if (pipelined.isEmpty()) {
            return;
        }
        Offer preferred = pipelined.orElse(serial);
        ifPipelined.add(preferred);
        open += serial.isOpen() ? 1 : 0;
        // This applies to the whole topic. Otherwise the members could stay busy with other partitions for ever.
        mayPipeline = mayPipeline && !source.needsSerialLeases(backlog, preferred.summary(), isSelective);
    }

    private Offer offer(PartitionSource source, Forecast forecast, boolean isOpen) {
        return new Offer(source, forecast, context.intake().capacity(forecast.summary(), forecast.unread()), isOpen);
    }

    private boolean hasMessages(Offer offer) {
        BacklogSummary summary = offer.summary();
        return Math.min(summary.ready() + offer.unread, summary.allowance()) > 0
                || (isSelective && summary.blocked() > 0 && summary.leased() > 0 && summary.allowance() > 0);
    }

    /**
     * A suspected poison message may go only to a member that holds at most {@code heldMax} messages. Partitions whose
     * next message is such a suspect therefore come first, ordered by that limit, before the members receive other
     * messages. The other partitions follow in the order in which they were examined.
     */
    List<Offer> inServingOrder() {
        List<Offer> offers = mayPipeline ? ifPipelined : ifSerial;
        offers.sort(Comparator.comparingInt(offer -> offer.summary().heldMax()));
        return offers;
    }

    /** Returns whether leases may be proposed before the earlier ones are granted. */
    boolean mayPipeline() {
        return mayPipeline;
    }

    boolean isSelective() {
        return isSelective;
    }

    /** Returns the number of offers that have no lease command in flight. */
    int countOpen() {
        return open;
    }

    Set<QueueId> stuck() {
        return stuck;
    }

    boolean hasStuckMessages() {
        return hasStuckMessages;
    }
}
