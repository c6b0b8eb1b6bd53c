package io.mq.core.command.transaction;

import io.mq.batch.RecordBatch;
import io.mq.core.command.CarriedBatch;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.DeduplicationId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** The work of a transaction in one shard. The batches are appended in list order. */
public record TransactionParts(List<BatchPart> batches, List<AckPart> acks, List<OffsetPart> offsets) {

    public static final TransactionParts NONE = new TransactionParts(List.of(), List.of(), List.of());

    /** The heap size of a transaction's row without text and parts, including its entries in the shard's maps. */
    private static final int ROW_BYTES = 600;

    /** The heap size of the objects of one part, without its text, records and acks. */
    private static final int PART_BYTES = 240;

    private static final int ACK_BYTES = 36;

    public TransactionParts {
        batches = List.copyOf(batches);
        acks = List.copyOf(acks);
        offsets = List.copyOf(offsets);
    }

    /**
     * A batch to append to a partition, or to schedule in one of its side logs.
     *
     * @param dueAt when the messages are due; ignored unless {@code log} is a side log
     * @param batch encrypted for {@code log} if the shard uses encryption. Its producer fields are ignored, and the
     *     commit sets its append time.
     * @param id if the shard remembers it at the commit, the batch is left out
     */
    public record BatchPart(PartitionId log, long dueAt, RecordBatch batch, Optional<DeduplicationId.Windowed> id) {
        public BatchPart(PartitionId log, long dueAt, RecordBatch batch) {
            this(log, dueAt, batch, Optional.empty());
        }

        public BatchPart with(RecordBatch replacement) {
            return new BatchPart(log, dueAt, replacement, id);
        }

        public CarriedBatch carried() {
            OptionalLong due = log.isSide() ? OptionalLong.of(dueAt) : OptionalLong.empty();
            return new CarriedBatch(CarriedBatch.Content.PUBLISHED, log, batch, due, id);
        }

        /** Returns a copy with bytes of its own, which can be stamped without changing this part. */
        public BatchPart copy() {
            return with(RecordBatch.wrap(
                    ByteBuffer.allocate(batch.sizeInBytes()).put(batch.bytes()).flip()));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof BatchPart that
                    && log.equals(that.log)
                    && dueAt == that.dueAt
                    && id.equals(that.id)
                    && batch.bytes().equals(that.batch.bytes());
        }

        @Override
        public int hashCode() {
            return Objects.hash(log, dueAt, batch.sizeInBytes());
        }
    }

    /**
     * The messages to acknowledge in one queue. They may come in any order, and several may have the same key.
     *
     * @param retries the group's retry policy, which a rollback needs
     */
    public record AckPart(QueueId queue, RetryPolicy retries, List<Ack> messages) {
        public AckPart {
            messages = List.copyOf(messages);
        }
    }

    /** The lease token of a message. */
    public record Ack(long offset, long leaseId) {}

    /**
     * A log group's offset to commit, with the fields of {@link CommitOffsetCommand}.
     *
     * @param firstOffset the first message that the transaction has processed, which must still be uncommitted
     */
    public record OffsetPart(
            String group,
            PartitionId partition,
            long offset,
            String metadata,
            OptionalLong generation,
            OptionalLong firstOffset) {

        public OffsetPart {
            metadata = Packer.asStored(metadata);
        }

        public CommitOffsetCommand toCommand(long now) {
            return new CommitOffsetCommand(group, partition, offset, metadata, Instant.ofEpochMilli(now), generation);
        }
    }

    public TransactionParts withBatches(List<BatchPart> replacements) {
        return new TransactionParts(replacements, acks, offsets);
    }

    /** Returns these parts without those in the matching partitions and their side logs. */
    public TransactionParts withoutPartitions(Predicate<PartitionId> isDropped) {
        return withBatches(batches.stream()
                        .filter(part -> !isDropped.test(part.log.main()))
                        .toList())
                .withoutConsumption((group, partition) -> isDropped.test(partition));
    }

    /** Returns these parts without the acks and offsets of the matching groups and partitions. */
    public TransactionParts withoutConsumption(BiPredicate<String, PartitionId> isDropped) {
        return new TransactionParts(
                batches,
                acks.stream()
                        .filter(part -> !isDropped.test(part.queue.group(), part.queue.partition()))
                        .toList(),
                offsets.stream()
                        .filter(part -> !isDropped.test(part.group, part.partition))
                        .toList());
    }

    private boolean hasDeduplicationIds() {
        return batches.stream().anyMatch(part -> part.id.isPresent());
    }

    List<CarriedBatch> carriedBatches() {
        return batches.stream().map(BatchPart::carried).toList();
    }

    CommandTraits.MetadataCost metadataCost(TransactionHeader header) {
        return budget -> budget.reserveTransactor(header.transactor(), header.owner(), header.coordinator())
                + offsets.stream()
                        .mapToLong(part -> budget.reserveOffset(part.group, part.partition, part.metadata))
                        .sum();
    }

    /** Returns the estimated heap size of a transaction's row with these parts. */
    public long heapBytes(TransactionHeader header) {
        long bytes = ROW_BYTES + (long) count() * PART_BYTES;
        bytes += header.id().length()
                + header.xid().length()
                + 2L * header.owner().length();
        for (BatchPart part : batches) {
            bytes += part.batch().sizeInBytes();
        }
        for (AckPart part : acks) {
            bytes += part.queue().group().length() + (long) part.messages().size() * ACK_BYTES;
        }
        for (OffsetPart part : offsets) {
            bytes += part.group().length() + 2L * part.metadata().length();
        }
        return bytes;
    }

    public int count() {
        return batches.size() + acks.size() + offsets.size();
    }

    /** Returns the total size of the batches that are not encrypted. */
    public long plainBytes() {
        return batches.stream()
                .filter(part -> !part.batch.isEncrypted())
                .mapToLong(part -> part.batch.sizeInBytes())
                .sum();
    }

    /** Nothing may follow the parts, because the deduplication ids at their end are optional. */
    public void pack(Packer out) {
        out.addAll(batches, part -> out.add(part.log).add(part.dueAt).add(part.batch.bytes()));
        out.addAll(acks, part -> {
            part.retries.pack(out.add(part.queue));
            out.addAll(part.messages, ack -> out.add(ack.offset).add(ack.leaseId));
        });
        out.addAll(offsets, part -> {
            out.add(part.group).add(part.partition).add(part.offset).add(part.metadata);
            out.add(part.generation.isPresent());
            part.generation.ifPresent(out::add);
            out.add(part.firstOffset.isPresent());
            part.firstOffset.ifPresent(out::add);
        });
        if (hasDeduplicationIds()) {
            batches.forEach(part -> out.addOptional(part.id, id -> id.pack(out)));
        }
    }

    public static TransactionParts unpack(Unpacker in) {
        TransactionParts parts = unpackWithoutIds(in);
        if (!in.hasNext()) {
            return parts;
        }
        List<BatchPart> withIds = new ArrayList<>();
        for (BatchPart part : parts.batches) {
            withIds.add(new BatchPart(
                    part.log, part.dueAt, part.batch, in.nextOptional(() -> DeduplicationId.Windowed.unpack(in))));
        }
        return parts.withBatches(withIds);
    }

    private static TransactionParts unpackWithoutIds(Unpacker in) {
        return new TransactionParts(
                in.nextList(() -> new BatchPart(in.nextPartition(), in.nextLong(), in.nextBatch())),
                in.nextList(() -> new AckPart(
                        in.nextQueue(),
                        RetryPolicy.unpack(in),
                        in.nextList(() -> new Ack(in.nextLong(), in.nextLong())))),
                in.nextList(() -> new OffsetPart(
                        in.nextText(),
                        in.nextPartition(),
                        in.nextLong(),
                        in.nextText(),
                        in.nextFlag() ? OptionalLong.of(in.nextLong()) : OptionalLong.empty(),
                        in.nextFlag() ? OptionalLong.of(in.nextLong()) : OptionalLong.empty())));
    }
}
