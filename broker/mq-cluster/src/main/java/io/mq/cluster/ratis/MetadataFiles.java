package io.mq.cluster.ratis;

import io.mq.cluster.ratisfixes.VoteFile;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;

/** The small files of an open Raft log: its vote and its {@link TermHistory}. */
final class MetadataFiles {

    private final TermHistory terms;
    private final Consumer<IOException> onFailure;

    private MetadataFiles(TermHistory terms, Consumer<IOException> onFailure) {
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
        return new MetadataFiles(terms, onFailure);
    }

    OptionalLong termOf(long index) {
        return terms.termOf(index);
    }

    void recordTerm(long term, long index) {
        try {
            terms.recordTerm(term, index);
        } catch (IOException e) {
            onFailure.accept(e);
            throw new UncheckedIOException(e);
        }
    }
}
