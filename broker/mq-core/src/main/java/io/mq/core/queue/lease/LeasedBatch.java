package io.mq.core.queue.lease;

import io.mq.batch.Record;
import io.mq.core.backlog.Item;
import io.mq.core.command.queue.LeaseCommand.Granted;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.command.queue.SettleCommand.SettlementAction;
import io.mq.core.filter.Filter;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.DamageReport;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.QueuedRecord;
import io.mq.core.queue.settle.Token;
import io.mq.core.read.ReadResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A batch of messages that are leased to a consumer but not yet read from disk. Deferring the read lets the sender
 * reserve memory first.
 */
public final class LeasedBatch {
    private final QueueContext context;
    private final Topic topic;
    private final LeaseTerms terms;
    private final List<Share> shares;
    private final int bytes;
    private final Withdrawals withdrawals;
    private final Runnable permissionCheck;

    /** The messages granted by one lease in one partition. */
    record Share(QueueId queue, long leaseId, List<Granted> granted) {
        int bytes() {
            int bytes = 0;
            for (Granted each : granted) {
                bytes += each.bytes();
            }
            return bytes;
        }

        Share filter(Predicate<Granted> test) {
            return new Share(queue, leaseId, granted.stream().filter(test).toList());
        }

        List<MessageSettlement> released() {
            return granted.stream()
                    .map(each -> new MessageSettlement(each.offset(), leaseId, SettlementAction.RELEASE))
                    .toList();
        }
    }

    LeasedBatch(
            QueueContext context,
            Topic topic,
            LeaseTerms terms,
            List<Share> shares,
            Withdrawals withdrawals,
            Runnable permissionCheck) {
        this.context = context;
        this.topic = topic;
        this.terms = terms;
        this.shares = List.copyOf(shares);
        this.bytes = shares.stream().mapToInt(Share::bytes).sum();
        this.withdrawals = withdrawals;
        this.permissionCheck = permissionCheck;
    }

    public LeaseTerms terms() {
        return terms;
    }

    public int count() {
        return shares.stream().mapToInt(share -> share.granted.size()).sum();
    }

    public int bytes() {
        return bytes;
    }

    /**
     * Reads the messages, omitting those that the group's filter rejects at this delivery attempt. If the read fails,
     * all messages are released. Messages that would have to wait for a download are released and omitted. Damaged
     * messages are parked and omitted. Later messages with their keys are omitted too.
     */
    public CompletableFuture<List<LeasedMessage>> open() {
        return open(Function.identity());
    }

    /** Like {@link #open()}, but converts the messages on the delivery thread that has read them. */
    public <T> CompletableFuture<T> open(Function<List<LeasedMessage>, T> convert) {
        return CompletableFuture.completedFuture(null)
                .thenComposeAsync(start -> read(convert), context.delivery()::execute)
                .whenComplete((converted, failure) -> {
                    if (failure != null) {
                        release();
                    }
                });
    }

    /** Returns undelivered messages to the queue without counting a delivery attempt. */
    public void release() {
        shares.forEach(share -> context.settleInBackground(topic, share.queue, share.released()));
    }

    private <T> CompletableFuture<T> read(Function<List<LeasedMessage>, T> convert) {
        permissionCheck.run();
        List<LeasedMessage> messages = new ArrayList<>(count());
        CompletableFuture<?>[] releases =
                shares.stream().map(share -> read(share, messages)).toArray(CompletableFuture[]::new);
        // Convert on a delivery thread, because the commands complete on the journal thread.
        CompletableFuture<T> converted = withdrawals
                .whenApplied(shares)
                .map(applied -> applied.thenApplyAsync(
                        done -> {
                            shares.forEach(share -> removeRevoked(share, messages));
                            return deliver(messages, convert);
                        },
                        context.delivery()::execute))
                .orElseGet(() -> CompletableFuture.completedFuture(deliver(messages, convert)));
        // Wait for the releases, or the consumer's next receive call could find the queue empty.
        return converted.thenCompose(result -> CompletableFuture.allOf(releases).handle((released, failure) -> result));
    }

    private <T> T deliver(List<LeasedMessage> messages, Function<List<LeasedMessage>, T> convert) {
        if (!messages.isEmpty()) {
            long delay = context.now() - messages.get(0).message().appendTime().toEpochMilli();
            context.delivery().listener().delivered(topic, messages.size(), bytes(), Math.max(0, delay));
        }
        return convert.apply(messages);
    }

    private void removeRevoked(Share share, List<LeasedMessage> messages) {
        String tokenSuffix = Token.suffixOf(share.leaseId);
        messages.removeIf(each -> each.tokenSuffix().equals(tokenSuffix)
                && find(share.queue, each.message().offset())
                        .flatMap(Item::lease)
                        .filter(lease -> lease.id() == share.leaseId)
                        .isEmpty());
    }

    /** Returns a future that completes when the messages that need a download are back in the queue. */
    private CompletableFuture<?> read(Share share, List<LeasedMessage> messages) {
        Filter filter = context.state().filter(share.queue.group());
        PartitionId partition = share.queue.partition();
        String tokenSuffix = Token.suffixOf(share.leaseId);
        List<MessageSettlement> dropped = new ArrayList<>();
        // A message that was damaged when it entered the backlog has a recorded size of 0, so it did not count towards
        // the lease's byte limit. If its file has been restored since, it is readable and may be large. Add up the real
        // sizes of such messages, and release the remaining ones once the total exceeds BYTES_MAX.
        long unsizedBytes = 0;
        boolean hasDamage = false;
        boolean needsDownload = false;
        for (Granted each : share.granted) {
            if (each.bytes() == 0 && unsizedBytes > QueueContext.BYTES_MAX) {
                dropped.add(new MessageSettlement(each.offset(), share.leaseId, SettlementAction.RELEASE));
                hasDamage = true;
                continue;
            }
            ReadResult<Record> content = readContent(share.queue, each);
            if (content.isDownloading()) {
                // Release the later messages too, because they may have the same key.
                dropped.addAll(share.released().subList(share.granted.indexOf(each), share.granted.size()));
                needsDownload = true;
                break;
            }
            if (content.isDamaged()) {
                dropped.add(DamageReport.park(each.offset(), share.leaseId));
                hasDamage = true;
                continue;
            }
            Optional<Record> record = content.orEmpty();
            if (record.isEmpty()) {
                dropped.add(new MessageSettlement(each.offset(), share.leaseId, SettlementAction.MISS));
                continue;
            }
            unsizedBytes += each.bytes() == 0 ? record.get().sizeInBytes() : 0;
            QueuedRecord message = new QueuedRecord(
                    topic, partition.partition(), each.offset(), Instant.ofEpochMilli(each.appendedAt()), record.get());
            if (message.matches(filter, each.attempt())) {
                messages.add(new LeasedMessage(message, each.attempt(), tokenSuffix));
            } else {
                dropped.add(new MessageSettlement(each.offset(), share.leaseId, SettlementAction.FILTER));
            }
        }
        CompletableFuture<?> settled = context.settleAll(topic, share.queue, dropped);
        if (hasDamage) {
            withdrawals.add(share.queue, settled);
        }
        return needsDownload ? settled : CompletableFuture.completedFuture(null);
    }

    private ReadResult<Record> readContent(QueueId queue, Granted granted) {
        ReadResult<Record> content = context.records().content(topic, granted.content());
        if (!content.isGone()) {
            return content;
        }
        // Retention may have moved the record to a side log after it was leased.
        return find(queue, granted.offset())
                .map(item -> context.records().content(topic, item.content()))
                .orElse(content);
    }

    private Optional<Item> find(QueueId queue, long offset) {
        return context.state()
                .backlog(queue.group(), topic, queue.partition().partition())
                .flatMap(backlog -> backlog.items().find(offset));
    }
}
