package io.mq.ejb.ratisfixes;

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
 * The two forms of an entry with many messages. Between nodes it is whole. In a replica's log, its payload may be apart: Ratis then
 * hands that to the state machine to keep, and writes only ballast to its own files (docs/decisions/0031).
 */
public final class Payloads {

    /** Below this size, a second force costs more than the engine's way to write. */
    public static final int BYTES_MIN = 64 << 10;

    /** With its ballast, an entry of this size is within the engine's limits under any setting. */
    public static final int BYTES_MAX = 3 << 20;

    /**
     * The engine forgets whole files only, and payloads are kept as long as their entries. So an entry takes this share of its size
     * in those files: without it, one of them would keep gigabytes.
     */
    private static final int BALLAST_DIVISOR = 32;

    private static final ByteString BALLAST = newBallast();

    /** A state machine that can keep payloads. */
    public interface Keeper {

        /** Whether it does so with the entries that come next. */
        boolean isKeepingPayloads();
    }

    private Payloads() {}

    /** Not zeros: where those are in the engine's files, nothing was written. */
    private static ByteString newBallast() {
        byte[] bytes = new byte[BYTES_MAX / BALLAST_DIVISOR];
        Arrays.fill(bytes, (byte) '-');
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    public static boolean isWorthKeepingApart(ByteString payload) {
        return payload.size() >= BYTES_MIN && payload.size() <= BYTES_MAX;
    }

    /** What the engine's files have in the place of a payload. */
    public static ByteString ballast(ByteString payload) {
        return BALLAST.substring(0, payload.size() / BALLAST_DIVISOR);
    }

    public static boolean isApart(LogEntryProto logged) {
        return logged.getStateMachineLogEntry().hasStateMachineEntry();
    }

    /** Of an entry whose payload is apart; empty where the engine has read the entry from its files. */
    public static ByteString of(LogEntryProto logged) {
        return logged.getStateMachineLogEntry().getStateMachineEntry().getStateMachineData();
    }

    /** What a leader has sent, as the log of a replica takes it that keeps payloads. */
    static AppendEntriesRequestProto apart(AppendEntriesRequestProto sent) {
        return withEach(
                sent,
                entry -> isWorthKeepingApart(entry.getStateMachineLogEntry().getLogData()),
                Payloads::setApart);
    }

    /** What the engine has read from a leader's log, as followers are sent it. */
    static AppendEntriesRequestProto whole(AppendEntriesRequestProto logged) {
        return withEach(logged, Payloads::isApart, Payloads::makeWhole);
    }

    private static void setApart(StateMachineLogEntryProto.Builder content) {
        ByteString payload = content.getLogData();
        content.setLogData(ballast(payload))
                .setStateMachineEntry(StateMachineEntryProto.newBuilder().setStateMachineData(payload));
    }

    private static void makeWhole(StateMachineLogEntryProto.Builder content) {
        content.setLogData(content.getStateMachineEntry().getStateMachineData()).clearStateMachineEntry();
    }

    /** Most requests have no such entry, and are not copied. */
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
