package io.mq.cluster.ratis;

import io.mq.cluster.ratisfixes.Payloads;
import io.mq.core.command.LogPosition;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.journal.JournalSalvage;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Reads a stopped node's Raft log for {@code mq recover}, without Ratis. The commit index is not stored, so all entries
 * are read, whether committed or not.
 */
public final class RaftLogSalvage {

    private final PayloadLog payloads;
    private final LargeEntries large;
    private final LogPosition checkpoint;
    private final JournalSalvage.Visitor visitor;
    private Optional<String> damage = Optional.empty();
    private long nextIndex;

    /** The term of the entry at the checkpoint's index if it differs from the checkpoint's term, and otherwise -1. */
    private long conflictingTerm = -1;

    private boolean isObsolete;

    private RaftLogSalvage(
            PayloadLog payloads, LargeEntries large, LogPosition checkpoint, JournalSalvage.Visitor visitor) {
        this.payloads = payloads;
        this.large = large;
        this.checkpoint = checkpoint;
        this.visitor = visitor;
    }

    /** Implements {@link io.mq.core.recover.Readers.RaftLogs#read}. */
    public static Optional<String> read(
            ShardDirectory shard, Optional<UUID> cluster, LogPosition checkpoint, JournalSalvage.Visitor visitor)
            throws IOException {
        Disk disk = shard.disk();
        Path raft = DataDirectory.raft(shard.root());
        String name = Integer.toString(shard.shard());
        List<Path> groups = disk.list(raft.resolve("shards"));
        boolean isOnlyLog =
                groups.size() == 1 && DataDirectory.shards(disk, shard.root()).size() == 1 && shard.shard() == 0;
        if (!isOnlyLog && cluster.isEmpty()) {
            return Optional.of(
                    "the Raft log cannot be found without the cluster id; if you know the id, write cluster=ID into cluster.properties");
        }
        Path group = isOnlyLog
                ? groups.get(0)
                : raft.resolve("shards")
                        .resolve(RatisNode.group(cluster.get(), name).getUuid().toString());
        if (!disk.exists(group.resolve("current"))) {
            return Optional.of("the Raft log is missing");
        }
        RaftLogSalvage log = new RaftLogSalvage(
                PayloadLog.open(disk, raft.resolve("payloads").resolve(name), 0, Runnable::run),
                new LargeEntries(disk, raft.resolve("large").resolve(name)),
                checkpoint,
                visitor);
        List<LogFiles.Segment> segments = new LogFiles(disk).segments(group.resolve("current"));
        for (LogFiles.Segment segment : segments) {
            try (DiskFile file = disk.open(segment.file())) {
                log.read(segment, LogFiles.framesOf(file));
            }
        }
        return segments.isEmpty() ? Optional.of("the Raft log has no entries") : log.damage;
    }

    private void read(LogFiles.Segment segment, SegmentFrames frames) throws IOException {
        if (segment.first() > nextIndex) {
            damaged(segment.first() - 1, "the Raft log lacks entries before %d".formatted(segment.first()));
        }
        nextIndex = segment.first();
        // Skip a damaged entry only by its length field. Searching for the next entry could mistake the bytes of a
        // message for one.
        for (long at = frames.first(); at <= frames.lastNonZeroPosition(); at = frames.endOf((int) at)) {
            int position = (int) at;
            if (frames.isValidAt(position)) {
                visit(LogEntryProto.parseFrom(frames.entryAt(position)));
            } else if (segment.isOpen() && new TornTail(frames, position, nextIndex).isTorn()) {
                return;
            } else {
                long end = frames.endOf(position);
                boolean canContinue = end <= frames.lastNonZeroPosition() && frames.indexAt((int) end) == nextIndex + 1;
                damaged(
                        canContinue ? nextIndex : segment.last(),
                        "%s@%d: entry %d is damaged".formatted(segment.file(), position, nextIndex));
                if (!canContinue) {
                    return;
                }
            }
            nextIndex++;
        }
        if (!segment.isOpen() && nextIndex <= segment.last()) {
            damaged(segment.last(), "%s ends before entry %d".formatted(segment.file(), nextIndex));
        }
    }

    private void visit(LogEntryProto entry) throws IOException {
        long index = entry.getIndex();
        // See LogFiles.fitToCheckpoint for how a snapshot makes entries obsolete.
        if (index == checkpoint.index() && checkpoint.term() > 0 && entry.getTerm() != checkpoint.term()) {
            conflictingTerm = entry.getTerm();
        }
        isObsolete |= index > checkpoint.index() && entry.getTerm() == conflictingTerm;
        if (isObsolete) {
            return;
        }
        if (!entry.hasStateMachineLogEntry()) {
            visitor.visit(index, List.of());
            return;
        }
        Optional<ByteString> content = content(entry);
        if (content.isEmpty() || !JournalSalvage.tryVisit(index, content.get().toByteArray(), visitor)) {
            damaged(index, "the content of Raft entry %d is damaged or missing".formatted(index));
        }
    }

    private Optional<ByteString> content(LogEntryProto entry) throws IOException {
        try {
            return Payloads.isSeparate(entry)
                    ? payloads.read(TermIndex.valueOf(entry))
                    : Optional.of(large.content(entry));
        } catch (DamagedLogException | NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private void damaged(long lastIndex, String description) {
        if (lastIndex > checkpoint.index() && damage.isEmpty()) {
            damage = Optional.of(description);
        }
    }
}
