package io.mq.cluster.ratis;

import io.mq.core.file.DirectWriter;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Stores the {@linkplain io.mq.cluster.ratisfixes.Payloads payloads} of one Raft log's entries, in files that are recycled
 * after the entries are purged.
 *
 * <p>A payload can be left without its entry, if the log is truncated or power fails before the entry is written. Such
 * a payload needs no cleanup and is never read, because payloads are looked up by term and index, and Raft never reuses
 * that pair for a different entry.
 *
 * <p>Thread-safe, but {@link #releaseBefore} must run on the writer thread.
 */
final class PayloadLog {

    private static final String SUFFIX = ".payloads";

    /**
     * A payload of at least the file size divided by this number (256 KiB on a node) is written with direct I/O, since only
     * a lagging follower or a restart reads it. For a smaller one, the wait for the device would outweigh the saved CPU time.
     */
    private static final int DIRECT_DIVISOR = 64;

    private final Disk disk;
    private final Path directory;
    private final int fileBytes;
    private final Executor writer;

    /**
     * Generates a random salt each time a file is started. Every record carries the salt, which distinguishes it from
     * stale data in a recycled file. Salts must be unpredictable, or a user could publish a message whose bytes look
     * like a valid record after the file is recycled.
     */
    private final RandomGenerator salts = new SecureRandom();

    /**
     * The payloads waiting to be written, in log order. A payload leaves this queue only after it is added to
     * {@link #records}, so a concurrent read always finds it in one of the two.
     */
    private final Queue<Unwritten> unwritten = new ConcurrentLinkedQueue<>();

    private final Map<TermIndex, PayloadRecord> records = new ConcurrentHashMap<>();

    /** The files in use, oldest first. This field and those below are confined to the writer thread. */
    private final Deque<PayloadFile> files = new ArrayDeque<>();

    /** The files that the last purge freed and that are still available for reuse. */
    private final Deque<Path> spares = new ArrayDeque<>();

    private final DirectWriter direct = new DirectWriter();
    private long lastNumber;

    /** The first write or fsync failure, or null. Nothing is written after it, unless the disk was only full. */
    private IOException failure;

    private record Unwritten(TermIndex entry, ByteString payload, CompletableFuture<Void> fsynced) {}

    /**
     * @param existedAtStartup whether the file existed at startup. Such a file is never written again, because its end may be
     *     torn, and it may contain plaintext from before this node had a master key.
     */
    private record PayloadFile(Path path, long salt, boolean existedAtStartup, List<PayloadRecord> records) {

        long end() {
            return records.isEmpty() ? 0 : records.getLast().end();
        }

        boolean isBefore(long index) {
            return records.stream().allMatch(record -> record.entry().getIndex() < index);
        }
    }

    private PayloadLog(Disk disk, Path directory, int fileBytes, Executor writer) {
        this.disk = disk;
        this.directory = directory;
        this.fileBytes = fileBytes;
        this.writer = writer;
    }

    /**
     * @param directory a directory used only by this log; need not exist
     * @param fileBytes the size at which a new file is started
     * @param writer must run one task at a time and never interrupt a task
     */
    static PayloadLog open(Disk disk, Path directory, int fileBytes, Executor writer) throws IOException {
        PayloadLog log = new PayloadLog(disk, directory, fileBytes, writer);
        for (Path file : disk.list(directory)) {
            if (NumberedFile.hasSuffix(file, SUFFIX)) {
                log.load(file);
            }
        }
        return log;
    }

    private void load(Path path) throws IOException {
        PayloadFile file = new PayloadFile(path, 0, true, PayloadRecord.scan(disk, path));
        for (PayloadRecord record : file.records) {
            // The same entry can be stored twice, if it was truncated from the Raft log and then written again. A power
            // failure may have torn either copy, so keep the intact copy.
            if (!records.containsKey(record.entry()) || record.read(disk).isPresent()) {
                records.put(record.entry(), record);
            }
        }
        files.add(file);
        lastNumber = NumberedFile.numberOf(path);
    }

    /** Queues a payload for writing. The returned future completes once the payload is fsynced. */
    CompletableFuture<Void> append(TermIndex entry, ByteString payload) {
        Unwritten added = new Unwritten(entry, payload, new CompletableFuture<>());
        unwritten.add(added);
        writer.execute(this::writeQueued);
        return added.fsynced;
    }

    private void writeQueued() {
        List<Unwritten> batch = List.copyOf(unwritten);
        if (failure == null && !batch.isEmpty()) {
            try {
                write(batch);
            } catch (IOException e) {
                failure = e;
            } catch (RuntimeException | Error e) {
                failure = new IOException("payloads cannot be written to " + directory, e);
            }
        }
        for (Unwritten each : batch) {
            unwritten.remove();
            if (failure == null) {
                each.fsynced.complete(null);
            } else {
                each.fsynced.completeExceptionally(failure);
            }
        }
        if (failure != null && WriteFailures.isOutOfSpace(failure, directory)) {
            // The next payload overwrites the incomplete one.
            failure = null;
        }
    }

    private void write(List<Unwritten> batch) throws IOException {
        PayloadFile last = files.peekLast();
        PayloadFile file = last == null || last.existedAtStartup || last.end() >= fileBytes ? beginFile() : last;
        try (DiskFile out = disk.open(file.path)) {
            for (Unwritten each : batch) {
                PayloadRecord record = new PayloadRecord(file.path, file.end(), each.entry, each.payload.size());
                write(out, record, record.encode(file.salt, each.payload));
                file.records.add(record);
                records.put(each.entry, record);
            }
            out.force();
        }
    }

    private void write(DiskFile out, PayloadRecord record, List<ByteBuffer> parts) throws IOException {
        long position = record.position();
        long lastPage = record.end() - record.end() % DiskFile.PAGE_BYTES;
        if (lastPage >= position && lastPage + DiskFile.PAGE_BYTES <= out.size()) {
            // A recycled file may not be cached, and the kernel would read a stale page before writing a part of it.
            out.writeFully(ByteBuffer.allocate(DiskFile.PAGE_BYTES), lastPage);
        }
        if (record.length() >= fileBytes / DIRECT_DIVISOR && direct.tryWrite(out, parts, position)) {
            return;
        }
        for (ByteBuffer part : parts) {
            out.writeFully(part.duplicate(), position);
            position += part.remaining();
        }
    }

    /**
     * Starts the next file, reusing a file that a purge has released if there is one. Overwriting a file takes much
     * less CPU time than growing a file.
     */
    private PayloadFile beginFile() throws IOException {
        Path path = directory.resolve(NumberedFile.name(++lastNumber, SUFFIX));
        if (spares.isEmpty()) {
            disk.createDirectories(directory);
            disk.create(path).close();
        } else {
            disk.rename(spares.remove(), path);
        }
        disk.forceDirectory(directory);
        PayloadFile file = new PayloadFile(path, salts.nextLong(), false, new ArrayList<>());
        files.add(file);
        return file;
    }

    /** Returns an entry's payload, or empty if the payload is corrupt, missing or being purged. */
    Optional<ByteString> read(TermIndex entry) throws IOException {
        for (Unwritten each : unwritten) {
            if (each.entry.equals(entry)) {
                return Optional.of(each.payload);
            }
        }
        PayloadRecord record = records.get(entry);
        try {
            return record == null ? Optional.empty() : record.read(disk);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    Path directory() {
        return directory;
    }

    /** Returns the total size of the retained payloads. */
    long bytes() {
        return records.values().stream().mapToLong(PayloadRecord::length).sum();
    }

    /**
     * Releases the files that contain only entries before the given index. A released file is kept for reuse. If it is
     * still unused at the next call, that call deletes it.
     *
     * @param first the first index in the log; the purge of earlier entries must already be durable
     */
    void releaseBefore(long first) throws IOException {
        while (!spares.isEmpty()) {
            disk.delete(spares.remove());
        }
        for (PayloadFile file : List.copyOf(files)) {
            if (file.isBefore(first)) {
                files.remove(file);
                file.records.forEach(record -> records.remove(record.entry(), record));
                if (file.existedAtStartup) {
                    disk.delete(file.path);
                } else {
                    spares.add(file.path);
                }
            }
        }
    }
}
