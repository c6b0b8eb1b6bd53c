package io.mq.cluster.ratisfixes;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Converts a Raft log entry between its network form and its stored form. On the network, the entry contains its
 * payload, which is the proposed bytes. On disk, a replica may store a big payload in a separate file. The entry in the
 * Ratis segment file then holds only padding (docs/decisions/raft-payloads.md).
 */
public final class Payloads {

    /**
     * The smallest payload that is stored separately. Below this size, the extra fsync costs more than a write through
     * Ratis.
     */
    public static final int BYTES_MIN = 64 << 10;

    /**
     * The largest payload that is stored outside the Ratis segment files. Ratis counts both the payload and its padding
     * towards the size of a log entry. Up to this payload size, the total is within Ratis's maximum entry size, however
     * mq is configured.
     */
    public static final int BYTES_MAX = 3 << 20;

    /**
     * A separately stored payload is replaced in the Ratis segment file by padding ("ballast") of the payload's size
     * divided by this number. The padding makes segments fill up, and thus be purged, sooner. A payload stays on disk
     * until the segment with its entry is purged, so without padding, one segment of tiny entries could keep gigabytes
     * of payloads on disk.
     */
    private static final int BALLAST_DIVISOR = 32;

    private static final ByteString BALLAST = newBallast();

    /** A state machine that can store payloads separately. */
    public interface StoragePolicy {

        /** Returns whether the payloads of new entries are stored separately. */
        boolean storesPayloadsSeparately();
    }

    private Payloads() {}

    /** Creates non-zero padding, because recovery treats zeros in a segment file as unwritten space. */
    private static ByteString newBallast() {
        byte[] bytes = new byte[BYTES_MAX / BALLAST_DIVISOR];
        Arrays.fill(bytes, (byte) '-');
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    public static boolean isWorthSeparating(ByteString payload) {
        return payload.size() >= BYTES_MIN && payload.size() <= BYTES_MAX;
    }

    /** Returns the padding that replaces a payload in the Ratis segment file. */
    public static ByteString ballast(ByteString payload) {
        return BALLAST.substring(0, payload.size() / BALLAST_DIVISOR);
    }

    public static boolean isSeparate(LogEntryProto logged) {
        return logged.getStateMachineLogEntry().hasStateMachineEntry();
    }

    /**
     * Returns the payload attached to an entry. The result is empty if Ratis has read the entry from a segment file.
     */
    public static ByteString of(LogEntryProto logged) {
        return logged.getStateMachineLogEntry().getStateMachineEntry().getStateMachineData();
    }

    /** Converts a request from the leader to the stored form, in which payloads are separate from their entries. */
    static AppendEntriesRequestProto separated(AppendEntriesRequestProto sent) {
        return withEach(
                sent, entry -> isWorthSeparating(entry.getStateMachineLogEntry().getLogData()), Payloads::separate);
    }

    /** Converts a request built from the leader's log to the network form, in which entries contain their payloads. */
    static AppendEntriesRequestProto inlined(AppendEntriesRequestProto logged) {
        return withEach(logged, Payloads::isSeparate, Payloads::inline);
    }

    private static void separate(StateMachineLogEntryProto.Builder content) {
        ByteString payload = content.getLogData();
        content.setLogData(ballast(payload))
                .setStateMachineEntry(StateMachineEntryProto.newBuilder().setStateMachineData(payload));
    }

    private static void inline(StateMachineLogEntryProto.Builder content) {
        content.setLogData(content.getStateMachineEntry().getStateMachineData()).clearStateMachineEntry();
    }

    /**
     * Applies a change to the matching entries of a request. Most requests have no matching entry and are not copied.
     */
    private static AppendEntriesRequestProto withEach(
            AppendEntriesRequestProto request,
            Predicate<LogEntryProto> which,
            Consumer<StateMachineLogEntryProto.Builder> change) {
        if (request.getEntriesList().stream().noneMatch(which)) {
            return request;
        }
        AppendEntriesRequestProto.Builder changed = request.toBuilder();
        for (int i = 0; i < request.getEntriesCount(); i++) {
            if (which.test(request.getEntries(i))) {
                change.accept(changed.getEntriesBuilder(i).getStateMachineLogEntryBuilder());
            }
        }
        return changed.build();
    }
}
