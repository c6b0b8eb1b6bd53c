package io.mq.cluster.ratis;

import io.mq.cluster.ratisfixes.VoteFile;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/** The small files of an open Raft log: its vote, its configuration and its {@link TermHistory}. */
final class MetadataFiles {

    static final String CONFIGURATION = "raft-meta.conf";

    private final Disk disk;
    private final Path configuration;
    private final TermHistory terms;
    private final Consumer<IOException> onFailure;

    private MetadataFiles(Disk disk, Path configuration, TermHistory terms, Consumer<IOException> onFailure) {
        this.disk = disk;
        this.configuration = configuration;
        this.terms = terms;
        this.onFailure = onFailure;
    }

    /**
     * @param applied the last entry that the replica has applied
     * @param onFailure receives every failed write, and must have the log reopened
     */
    static MetadataFiles open(
            Disk disk, RaftStorage storage, Path termsFile, TermIndex applied, Consumer<IOException> onFailure)
            throws IOException {
        VoteFile.install(storage, disk, onFailure);
        TermHistory terms = TermHistory.open(disk, termsFile);
        try {
            terms.recordTerm(applied.getTerm(), applied.getIndex());
        } catch (DiskFullException e) {
            // The node must start nevertheless. Its log waits for space.
            onFailure.accept(e);
        }
        return new MetadataFiles(
                disk, storage.getStorageDir().getCurrentDir().toPath().resolve(CONFIGURATION), terms, onFailure);
    }

    OptionalLong termOf(long index) {
        return terms.termOf(index);
    }

    void recordTerm(long term, long index) {
        try {
            terms.recordTerm(term, index);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /**
     * Stores a configuration unless Ratis has done so. Ratis ignores a failed write, which leaves an old or empty file.
     *
     * @throws UncheckedIOException if this write fails too. That stops the replica before the entry, which therefore
     *     stays in the log.
     */
    void requireStored(LogEntryProto entry) {
        try {
            if (storedIndex() < entry.getIndex()) {
                disk.replace(configuration, entry.toByteArray());
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private long storedIndex() throws IOException {
        try {
            LogEntryProto stored = LogEntryProto.parseFrom(Files.readAllBytes(configuration));
            return stored.hasConfigurationEntry() ? stored.getIndex() : -1;
        } catch (NoSuchFileException | InvalidProtocolBufferException e) {
            return -1;
        }
    }

    private UncheckedIOException failed(IOException e) {
        onFailure.accept(e);
        return new UncheckedIOException(e);
    }
}
