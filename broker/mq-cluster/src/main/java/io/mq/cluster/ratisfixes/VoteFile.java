package io.mq.cluster.ratisfixes;

import io.mq.core.file.Disk;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Stores a replica's term and vote in Ratis' file and format. Ratis' own writer renames its temporary file even after a
 * failed write, so a full disk erases the previous vote. It also omits the directory's fsync, and reports no failure to
 * the state machine.
 */
public final class VoteFile implements RaftStorageMetadataFile {

    public static final String NAME = "raft-meta";

    private final Disk disk;
    private final Path file;
    private final Consumer<IOException> onFailure;
    private volatile RaftStorageMetadata stored;

    private VoteFile(RaftStorage storage, Disk disk, Consumer<IOException> onFailure) throws IOException {
        this.disk = disk;
        this.file = storage.getStorageDir().getCurrentDir().toPath().resolve(NAME);
        this.onFailure = onFailure;
        this.stored = storage.getMetadataFile().getMetadata();
    }

    /**
     * Replaces Ratis' writer, for which there is no setting.
     *
     * @param onFailure must have the log reopened, because Ratis keeps a term that it could not store, and a candidate
     *     starts no further election
     */
    @SuppressWarnings("unchecked") // Ratis uses the reference's value only through the interface.
    public static void install(RaftStorage storage, Disk disk, Consumer<IOException> onFailure) throws IOException {
        try {
            Object holder = RatisGlobals.read(storage.getClass(), "metaFile", storage);
            ((AtomicReference<RaftStorageMetadataFile>) RatisGlobals.read(holder.getClass(), "ref", holder))
                    .set(new VoteFile(storage, disk, onFailure));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis stores its vote differently", e);
        }
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        return stored;
    }

    @Override
    public synchronized void persist(RaftStorageMetadata vote) throws IOException {
        if (vote.equals(stored)) {
            return;
        }
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(vote.getTerm()));
        properties.setProperty("votedFor", vote.getVotedFor().toString());
        StringWriter text = new StringWriter();
        properties.store(text, "");
        try {
            disk.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            onFailure.accept(e);
            throw e;
        }
        stored = vote;
    }
}
