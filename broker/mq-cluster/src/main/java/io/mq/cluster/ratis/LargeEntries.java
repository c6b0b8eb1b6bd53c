package io.mq.cluster.ratis;

import io.mq.cluster.ratisfixes.LargeContents;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Stores the contents of Raft log entries that are too large for the Ratis segment files. Each such entry has its own
 * file, and the Raft log holds only a placeholder of a few bytes. This saves memory: Ratis allocates for each log
 * a buffer that fits the largest entry, and needs several times an entry's size to read it back
 * (docs/decisions/raft-payloads.md).
 *
 * <p>A file is fsynced before its placeholder is appended, and deleted after the placeholder is purged.
 *
 * <p>Thread-safe.
 */
final class LargeEntries implements LargeContents {

    /**
     * The size of a placeholder, which holds the content's length and checksum. Real proposals are always longer, so a
     * placeholder is recognized by its size.
     */
    private static final int PLACEHOLDER_BYTES = 2 * Integer.BYTES;

    private static final int CHUNK_BYTES = 1 << 20;

    private static final String UNFINISHED = ".tmp";

    /** The index recorded for a file whose entry is not in the log yet. */
    private static final long NOT_APPENDED = Long.MAX_VALUE;

    /**
     * The index recorded for a file that was found at startup, whose real index is unknown. The next purge replaces
     * this value with the log's last index, which is a safe upper bound.
     */
    private static final long FOUND_AT_STARTUP = -1;

    private final Disk disk;
    private final Path directory;

    /**
     * The log index of each file's entry, or an upper bound of that index. A file can be deleted once the log has been
     * purged beyond this index.
     */
    private final Map<Path, Long> lastIndexes = new ConcurrentHashMap<>();

    /** The size of the largest entry that is stored directly in the Ratis segment files. */
    private volatile int entryBytesMax;

    /**
     * The most recently stored content, weakly referenced. While it is in memory, followers are served without a file
     * read.
     */
    private volatile Proposed lastProposed = new Proposed(Path.of(""), new WeakReference<>(null));

    /** The file that is being received from the leader in chunks, or null. Guarded by {@code this}. */
    private Unfinished unfinished;

    private record Proposed(Path file, WeakReference<ByteString> content) {}

    /** Creates an instance for reading only. To write, use {@link #open}. */
    LargeEntries(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** @param directory a directory used only by this log; need not exist */
    static LargeEntries open(Disk disk, Path directory) throws IOException {
        LargeEntries entries = new LargeEntries(disk, directory);
        for (Path file : disk.list(directory)) {
            if (file.toString().endsWith(UNFINISHED)) {
                disk.delete(file);
            } else {
                entries.lastIndexes.put(file, FOUND_AT_STARTUP);
            }
        }
        return entries;
    }

    /** Sets the size above which an entry gets its own file. Must be called before any entry is stored. */
    void setThreshold(int bytes) {
        entryBytesMax = bytes;
    }

    /** A temporary file that is renamed once it is complete and fsynced. Guarded by the enclosing instance. */
    private final class Unfinished {

        final Path file;
        private final Path temporary;
        private final CRC32C checksum = new CRC32C();
        int bytes;

        Unfinished(Path file) throws IOException {
            this.file = file;
            this.temporary = file.resolveSibling(file.getFileName() + UNFINISHED);
            disk.createDirectories(directory);
            disk.delete(temporary);
            disk.create(temporary).close();
        }

        void add(ByteString more) throws IOException {
            try (DiskFile out = disk.open(temporary)) {
                for (ByteBuffer part : more.asReadOnlyByteBufferList()) {
                    checksum.update(part.duplicate());
                    int size = part.remaining();
                    out.writeFully(part, bytes);
                    bytes += size;
                }
            }
        }

        ByteString placeholder() {
            return ByteString.copyFrom(ByteBuffer.allocate(PLACEHOLDER_BYTES)
                    .putInt(bytes)
                    .putInt((int) checksum.getValue())
                    .flip());
        }

        void finish(long lastIndex) throws IOException {
            try (DiskFile out = disk.open(temporary)) {
                out.force();
            }
            disk.rename(temporary, file);
            disk.forceDirectory(directory);
            lastIndexes.put(file, lastIndex);
        }

        void discard() throws IOException {
            disk.delete(temporary);
        }
    }

    private Path file(ByteString client, long call) {
        return directory.resolve("%s-%d".formatted(ClientId.valueOf(client).getUuid(), call));
    }

    private Path file(LogEntryProto entry) {
        StateMachineLogEntryProto logged = entry.getStateMachineLogEntry();
        return file(logged.getClientId(), logged.getCallId());
    }

    private static boolean isPlaceholderData(ByteString logData) {
        return logData.size() == PLACEHOLDER_BYTES;
    }

    @Override
    public boolean isPlaceholder(LogEntryProto logged) {
        return isPlaceholderData(logged.getStateMachineLogEntry().getLogData());
    }

    private static int length(LogEntryProto placeholder) {
        return placeholder
                .getStateMachineLogEntry()
                .getLogData()
                .asReadOnlyByteBuffer()
                .getInt();
    }

    private static LogEntryProto with(StateMachineLogEntryProto.Builder changed, LogEntryProto entry) {
        return entry.toBuilder().setStateMachineLogEntry(changed).build();
    }

    // --- proposals received as the leader ---

    /**
     * Writes the content of a proposal to its own file if it is large.
     *
     * @param client the client id of the proposing node
     * @param call the call id that the proposing node assigned
     * @return the bytes to append to the Raft log: a placeholder, or the content itself if it is not large
     */
    ByteString storeProposed(ByteString client, long call, ByteString content) throws IOException {
        return content.size() > entryBytesMax ? keep(file(client, call), content, NOT_APPENDED) : content;
    }

    private synchronized ByteString keep(Path file, ByteString content, long lastIndex) throws IOException {
        Unfinished written = new Unfinished(file);
        try {
            written.add(content);
            written.finish(lastIndex);
        } catch (IOException e) {
            written.discard();
            throw e;
        }
        lastProposed = new Proposed(file, new WeakReference<>(content));
        return written.placeholder();
    }

    /** Records the log index of an entry that is being appended. Ignores entries that are not large. */
    void appended(StateMachineLogEntryProto entry, LongSupplier index) {
        if (isPlaceholderData(entry.getLogData())) {
            lastIndexes.put(file(entry.getClientId(), entry.getCallId()), index.getAsLong());
        }
    }

    /** Deletes the file, if any, of a proposal that Ratis did not append. */
    void deleteRejected(ByteString client, long call) throws IOException {
        Path file = file(client, call);
        if (lastIndexes.remove(file, NOT_APPENDED)) {
            disk.delete(file);
        }
    }

    // --- sending to followers ---

    @Override
    public LogEntryProto withChunk(LogEntryProto placeholder, int offset) throws IOException {
        Path file = file(placeholder);
        int end = Math.min(length(placeholder), offset + CHUNK_BYTES);
        Proposed last = lastProposed;
        ByteString inMemory = last.file.equals(file) ? last.content.get() : null;
        ByteString chunk = inMemory == null ? read(file, offset, end) : inMemory.substring(offset, end);
        return with(
                placeholder.getStateMachineLogEntry().toBuilder()
                        .setStateMachineEntry(StateMachineEntryProto.newBuilder()
                                .setLogEntryProtoSerializedSize(offset)
                                .setStateMachineData(chunk)),
                placeholder);
    }

    private static StateMachineEntryProto chunk(LogEntryProto withChunk) {
        return withChunk.getStateMachineLogEntry().getStateMachineEntry();
    }

    @Override
    public int nextOffset(LogEntryProto withChunk) {
        int end = chunk(withChunk).getLogEntryProtoSerializedSize()
                + chunk(withChunk).getStateMachineData().size();
        return end == length(withChunk) ? 0 : end;
    }

    private ByteString read(Path file, int begin, int end) throws IOException {
        byte[] content = new byte[end - begin];
        try (DiskFile in = disk.open(file)) {
            if (in.readFully(ByteBuffer.wrap(content), begin) < content.length) {
                throw damaged(file);
            }
        }
        return UnsafeByteOperations.unsafeWrap(content);
    }

    private static DamagedLogException damaged(Path file) {
        return new DamagedLogException("%s is damaged; %s".formatted(file, LogFiles.ADVICE));
    }

    // --- receiving from the leader ---

    /**
     * {@inheritDoc} Also handles a large entry that is not split into chunks, because a leader with a higher threshold
     * sends it whole.
     */
    @Override
    public AppendEntriesRequestProto store(AppendEntriesRequestProto sent) throws IOException {
        AppendEntriesRequestProto.Builder logged = null;
        for (int i = 0; i < sent.getEntriesCount(); i++) {
            LogEntryProto entry = sent.getEntries(i);
            StateMachineLogEntryProto content = entry.getStateMachineLogEntry();
            if (content.hasStateMachineEntry()) {
                AppendEntriesRequestProto.Builder rest = sent.toBuilder().clearEntries();
                return storeChunk(entry)
                        ? rest.addEntries(with(content.toBuilder().clearStateMachineEntry(), entry))
                                .build()
                        : rest.build();
            }
            if (content.getLogData().size() > entryBytesMax) {
                ByteString placeholder = keep(file(entry), content.getLogData(), entry.getIndex());
                logged = logged == null ? sent.toBuilder() : logged;
                logged.setEntries(i, with(content.toBuilder().setLogData(placeholder), entry));
            }
        }
        return logged == null ? sent : logged.build();
    }

    /** Stores one chunk of a large entry, and returns whether the entry is now complete and can be appended. */
    private synchronized boolean storeChunk(LogEntryProto withChunk) throws IOException {
        Path file = file(withChunk);
        boolean isLast = nextOffset(withChunk) == 0;
        // If the entry's file is already complete, for example from before a restart, skip the chunk. Still record the
        // entry's real log index: the estimate made after the restart may be too low, which would cause the file to be
        // deleted too early.
        if (lastIndexes.replace(file, withChunk.getIndex()) != null) {
            return isLast;
        }
        if (unfinished == null || !unfinished.file.equals(file)) {
            discardUnfinished();
            unfinished = new Unfinished(file);
        }
        int offset = chunk(withChunk).getLogEntryProtoSerializedSize();
        if (offset > unfinished.bytes) {
            throw new IOException("a chunk of entry %d is missing: %d bytes were received before the chunk at %d"
                    .formatted(withChunk.getIndex(), unfinished.bytes, offset));
        }
        if (offset < unfinished.bytes) {
            // This chunk is a duplicate.
            return false;
        }
        try {
            unfinished.add(chunk(withChunk).getStateMachineData());
            if (isLast) {
                finishUnfinished(withChunk);
            }
        } catch (IOException e) {
            discardUnfinished();
            throw e;
        }
        return isLast;
    }

    private void finishUnfinished(LogEntryProto lastChunk) throws IOException {
        if (!unfinished.placeholder().equals(lastChunk.getStateMachineLogEntry().getLogData())) {
            throw new IOException("entry %d arrived damaged from the leader".formatted(lastChunk.getIndex()));
        }
        unfinished.finish(lastChunk.getIndex());
        unfinished = null;
    }

    private void discardUnfinished() throws IOException {
        if (unfinished != null) {
            Unfinished discarded = unfinished;
            unfinished = null;
            discarded.discard();
        }
    }

    // --- reading and purging ---

    /** Returns the proposed bytes of an entry, from the entry itself or from its file. */
    ByteString content(LogEntryProto entry) throws IOException {
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        if (!isPlaceholderData(data)) {
            return data;
        }
        Path file = file(entry);
        ByteString content = read(file, 0, length(entry));
        CRC32C checksum = new CRC32C();
        checksum.update(content.asReadOnlyByteBuffer());
        if ((int) checksum.getValue() != data.asReadOnlyByteBuffer().getInt(Integer.BYTES)) {
            throw damaged(file);
        }
        return content;
    }

    /** Returns the total size of the files. */
    long bytes() throws IOException {
        long bytes = 0;
        for (Path file : lastIndexes.keySet()) {
            bytes += disk.exists(file) ? disk.size(file) : 0;
        }
        return bytes;
    }

    /**
     * Deletes the files of purged entries.
     *
     * @param first the first index in the log
     * @param last the last index in the log
     */
    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // The map is a ConcurrentHashMap.
    synchronized void deletePurged(long first, long last) throws IOException {
        for (Map.Entry<Path, Long> each : lastIndexes.entrySet()) {
            Path file = each.getKey();
            if (each.getValue() == FOUND_AT_STARTUP) {
                lastIndexes.replace(file, FOUND_AT_STARTUP, last);
            } else if (each.getValue() < first) {
                lastIndexes.remove(file);
                disk.delete(file);
            }
        }
    }
}
