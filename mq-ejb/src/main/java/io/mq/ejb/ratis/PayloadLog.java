package io.mq.ejb.ratis;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import java.io.IOException;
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
 * The {@linkplain io.mq.ejb.ratisfixes.Payloads payloads} of one log's entries, in files that are written over once the log has
 * forgotten them. Term and index name a payload: Raft gives no two entries the same. So nothing is undone where the log is cut
 * back, or a power cut comes between a payload and its entry; nobody asks for such a payload.
 *
 * <p>Safe for use by any thread; {@link #forget} belongs to the writer.
 */
final class PayloadLog {

    private static final String SUFFIX = ".payloads";

    private final Disk disk;
    private final Path directory;
    private final int fileBytes;
    private final Executor writer;

    /** Users' messages are left in a file that is written over; they must not be able to pass for records. */
    private final RandomGenerator salts = new SecureRandom();

    /** In the order of the log. A payload leaves it when it is in {@link #records}. */
    private final Queue<Unwritten> unwritten = new ConcurrentLinkedQueue<>();

    private final Map<TermIndex, PayloadRecord> records = new ConcurrentHashMap<>();

    /** Confined to the writer, as is what follows. The oldest first. */
    private final Deque<PayloadFile> files = new ArrayDeque<>();

    /** The files that were forgotten last, and have not been used again. */
    private final Deque<Path> spares = new ArrayDeque<>();

    private long lastNumber;

    /** Null until a write or a force fails; nothing is written after that. */
    private IOException failure;

    private record Unwritten(TermIndex entry, ByteString payload, CompletableFuture<Void> forced) {}

    /**
     * @param isFound whether an earlier process has written it. Such a file is never written to: its end may be torn, and it may
     *     have plain text from before this node was given a master key.
     */
    private record PayloadFile(Path path, long salt, boolean isFound, List<PayloadRecord> records) {

        long end() {
            return records.isEmpty() ? 0 : records.get(records.size() - 1).end();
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
     * @param directory for this log alone; may be missing
     * @param fileBytes once a file has so much, the next one is begun
     * @param writer runs one task at a time, and never interrupts one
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
            // An entry that was cut off may have come again, and a power cut may have torn either of its records.
            if (!records.containsKey(record.entry()) || record.read(disk).isPresent()) {
                records.put(record.entry(), record);
            }
        }
        files.add(file);
        lastNumber = NumberedFile.numberOf(path);
    }

    /** @return completes when the payload is on the disk */
    CompletableFuture<Void> append(TermIndex entry, ByteString payload) {
        Unwritten added = new Unwritten(entry, payload, new CompletableFuture<>());
        unwritten.add(added);
        writer.execute(this::writeWhatWaits);
        return added.forced;
    }

    private void writeWhatWaits() {
        List<Unwritten> round = List.copyOf(unwritten);
        if (failure == null && !round.isEmpty()) {
            try {
                write(round);
            } catch (IOException e) {
                failure = e;
            } catch (RuntimeException e) {
                failure = new IOException("payloads cannot be written to " + directory, e);
            }
        }
        for (Unwritten each : round) {
            unwritten.remove();
            if (failure == null) {
                each.forced.complete(null);
            } else {
                each.forced.completeExceptionally(failure);
            }
        }
    }

    private void write(List<Unwritten> round) throws IOException {
        PayloadFile last = files.peekLast();
        PayloadFile file = last == null || last.isFound || last.end() >= fileBytes ? beginFile() : last;
        try (DiskFile out = disk.open(file.path)) {
            for (Unwritten each : round) {
                PayloadRecord record = new PayloadRecord(file.path, file.end(), each.entry, each.payload.size());
                record.write(out, file.salt, each.payload);
                file.records.add(record);
                records.put(each.entry, record);
            }
            out.force();
        }
    }

    /** To write over a file takes a fraction of the processor time of making one grow. */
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

    /** Empty where the payload is damaged or missing, or is being forgotten. */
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

    /** Of the payloads that are kept. */
    long bytes() {
        return records.values().stream().mapToLong(PayloadRecord::length).sum();
    }

    /**
     * Gives up the files that have only entries before this index. They are used again, or else deleted the next time.
     *
     * @param first no power cut may bring back an entry of the log before it
     */
    void forget(long first) throws IOException {
        while (!spares.isEmpty()) {
            disk.delete(spares.remove());
        }
        for (PayloadFile file : List.copyOf(files)) {
            if (file.isBefore(first)) {
                files.remove(file);
                file.records.forEach(record -> records.remove(record.entry(), record));
                if (file.isFound) {
                    disk.delete(file.path);
                } else {
                    spares.add(file.path);
                }
            }
        }
    }
}
