package io.mq.cluster.rollback;

import io.mq.cluster.ratisfixes.RollbackCheck;
import io.mq.core.file.Disk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Keeps this node's {@linkplain ProgressMark progress marks}, and the last mark of each peer. A node reveals a mark
 * only after fsyncing it. If a peer remembers a mark that this node lacks, the data directory was therefore rolled back.
 *
 * <p>Only the node itself draws that conclusion. A peer could mistake a delayed message for a rollback.
 *
 * <p>Thread-safe. Only {@link #open} and {@link #flush} use the disk, and no other method waits for them.
 */
public final class RollbackDetector implements RollbackCheck {

    /** A peer that has missed more starts than this proves nothing. Starts without contact to a peer do not count. */
    static final int STARTS_MAX = 100;

    /** Far more than a cluster has nodes, so that only ids that were replaced long ago are forgotten. */
    static final int PEERS_MAX = 256;

    private static final byte[] NO_MARK = {};

    private final MarkFiles files;
    private final long nonce;
    private final InstantSource clock;

    /** The last mark of each start, oldest first. Guarded by {@code this}, as are all changes to the other fields. */
    private final Deque<ProgressMark> own = new ArrayDeque<>();

    /** The marks by peer id. The peer that responded last comes last. */
    private final SequencedMap<String, ProgressMark> remembered = new LinkedHashMap<>();

    /** The newest of this node's marks that this process has fsynced. */
    private Optional<ProgressMark> durable = Optional.empty();

    /** Marks up to this time no longer count; see {@link #settle}. */
    private long settledMillis;

    /** Whether a peer has compared since the last mark. Without this condition, a copy could count past its lost marks. */
    private boolean isCompared;

    private boolean isMarkDue;
    private boolean hasVoted;
    private String ownPeerId;
    private boolean isStartCounted;
    private long changes;
    private long flushedChanges;
    private volatile Optional<String> witness = Optional.empty();

    private RollbackDetector(MarkFiles files, String ownPeerId, long nonce, InstantSource clock) {
        this.files = files;
        this.ownPeerId = ownPeerId;
        this.nonce = nonce;
        this.clock = clock;
    }

    /**
     * Reads the stored marks. Needs no free disk space.
     *
     * @param directory must exist by the first {@link #flush}
     * @param nonce a random number
     */
    public static RollbackDetector open(Disk disk, Path directory, String ownPeerId, long nonce, InstantSource clock)
            throws IOException {
        RollbackDetector detector = new RollbackDetector(new MarkFiles(disk, directory), ownPeerId, nonce, clock);
        Optional<byte[]> stored = detector.files.recover();
        if (stored.isPresent()) {
            detector.decode(stored.get());
        }
        return detector;
    }

    @Override
    public synchronized byte[] markOf(String peerId) {
        return remembered.containsKey(peerId) ? remembered.get(peerId).encoded() : NO_MARK;
    }

    @Override
    public synchronized void compare(String peerId, byte[] mark, String sender) throws IOException {
        if (!peerId.equals(ownPeerId)) {
            throw new IOException("replica %s is gone; %s is at its address now".formatted(peerId, ownPeerId));
        }
        if (mark.length > 0 && !hasReached(ProgressMark.decode(mark))) {
            witness = Optional.of(sender);
        }
        requireCurrent();
    }

    private boolean hasReached(ProgressMark mark) {
        boolean isForgotten = !own.isEmpty() && mark.start() < own.getFirst().start();
        return isForgotten || mark.millis() <= settledMillis || own.stream().anyMatch(last -> last.covers(mark));
    }

    @Override
    public void requireCurrent() throws IOException {
        if (witness.isPresent()) {
            throw new IOException("the replica has lost data, and will rejoin under a new peer id");
        }
    }

    /** Like {@link #compare}, and returns the mark that the sender should {@link #remember} instead, if any. */
    public synchronized byte[] exchange(String peerId, byte[] mark, String sender) throws IOException {
        compare(peerId, mark, sender);
        isCompared = true;
        if (!isStartCounted) {
            isStartCounted = true;
            own.addLast(new ProgressMark(own.isEmpty() ? 1 : own.getLast().start() + 1, nonce, 0, markMillis()));
            if (own.size() > STARTS_MAX) {
                own.removeFirst();
            }
            changes++;
        }
        return durable.map(ProgressMark::encoded).orElse(NO_MARK);
    }

    /** Records the result of a peer's {@link #exchange}. */
    public synchronized void remember(String peerId, byte[] mark) throws IOException {
        if (mark.length == 0) {
            return;
        }
        ProgressMark next = ProgressMark.decode(mark);
        if (!next.equals(remembered.remove(peerId))) {
            changes++;
        }
        remembered.put(peerId, next);
        if (remembered.size() > PEERS_MAX) {
            remembered.pollFirstEntry();
        }
    }

    /** Requests a new mark, which makes all earlier copies of the data directory outdated. */
    public synchronized void advance() {
        isMarkDue = true;
    }

    private void setDueMark() {
        if (isMarkDue && isCompared) {
            isMarkDue = false;
            isCompared = false;
            own.addLast(own.removeLast().next(markMillis()));
            changes++;
        }
    }

    /** A clock that was set back must not make a new mark look settled. */
    private long markMillis() {
        return Math.max(clock.millis(), settledMillis + 1);
    }

    @Override
    public synchronized void voted() {
        hasVoted = true;
    }

    /**
     * Records that all replicas follow a leader. If this node has helped to elect one, it is too late for evidence of an
     * earlier rollback: withdrawing the node would save nothing, and could cost the new leader its majority.
     */
    public synchronized void settle() {
        if (hasVoted && witness.isEmpty()) {
            hasVoted = false;
            settledMillis = markMillis();
            changes++;
        }
    }

    /** Returns the id of a peer that has proved a rollback since this node got its peer id. */
    public Optional<String> witness() {
        return witness;
    }

    /** Continues under a new peer id, of which no peer remembers anything. */
    public synchronized void continueAs(String peerId) {
        ownPeerId = peerId;
        hasVoted = false;
        witness = Optional.empty();
    }

    /** Makes any changes durable. Only one thread at a time may call this. */
    public void flush() throws IOException {
        byte[] content;
        long included;
        Optional<ProgressMark> newest;
        synchronized (this) {
            setDueMark();
            if (changes == flushedChanges) {
                return;
            }
            content = encoded();
            included = changes;
            newest = Optional.ofNullable(own.peekLast());
        }
        files.write(content);
        synchronized (this) {
            flushedChanges = included;
            durable = newest;
        }
    }

    private byte[] encoded() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(settledMillis);
        out.writeInt(own.size());
        for (ProgressMark mark : own) {
            out.write(mark.encoded());
        }
        out.writeInt(remembered.size());
        for (Map.Entry<String, ProgressMark> peer : remembered.entrySet()) {
            out.writeUTF(peer.getKey());
            out.write(peer.getValue().encoded());
        }
        return bytes.toByteArray();
    }

    private void decode(byte[] content) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(content));
        settledMillis = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            own.addLast(ProgressMark.decode(in.readNBytes(ProgressMark.BYTES)));
        }
        for (int left = in.readInt(); left > 0; left--) {
            remembered.put(in.readUTF(), ProgressMark.decode(in.readNBytes(ProgressMark.BYTES)));
        }
    }
}
