package io.mq.client;

import io.mq.proto.SettleResponse;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import io.mq.proto.Settlements;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Brings a worker's verdicts and renewals to the server, again where an answer is lost. A partition has one frame on its
 * way, and what comes meanwhile gathers for the next: so a key's verdicts stay in order through retries, and a shard
 * without a leader holds up no renewals of another.
 *
 * <p>Confined to the loop.
 */
final class Settler {

    /** The server's limit. */
    private static final int FRAME_SETTLEMENTS_MAX = 1000;

    /** Long reasons must not make a frame larger than a server takes. */
    private static final int FRAME_BYTES_MAX = 48 << 10;

    /** Is told the answers that are final. */
    interface Owner {

        void renewed(Lease lease, long askedNanos);

        void notRenewed(Lease lease);

        /** One of state and failure is null. */
        void settled(Lease lease, DeliveryState state, MqException failure);
    }

    /** What one partition has to send. */
    private final class Line {
        final NavigableSet<Lease> waiting = new TreeSet<>(Comparator.comparingLong(lease -> lease.number));
        final Backoff retry = connection.backoff();

        /** Whether a frame is on its way, or the pause before a retry lasts. */
        boolean busy;
    }

    private record Frame(Line line, List<Lease> leases, Settlements settlements, long sentNanos) {

        boolean isRenewal(int index) {
            return settlements.getSettlements(index).getAction() == Action.RENEW;
        }
    }

    private final Connection connection;
    private final Owner owner;
    private final Runnable onRetry;
    private final Map<Integer, Line> lines = new HashMap<>();

    /** Lines that have something waiting and are not busy. */
    private final Set<Line> due = new LinkedHashSet<>();

    /** By their first token. */
    private final Map<String, Frame> unanswered = new HashMap<>();

    /** @param onRetry runs when there is something to {@link #send} again */
    Settler(Connection connection, Owner owner, Runnable onRetry) {
        this.connection = connection;
        this.owner = owner;
        this.onRetry = onRetry;
    }

    /** Has the lease's verdict sent, or a renewal where it has none by then. */
    void add(Lease lease) {
        Line line = lines.computeIfAbsent(lease.message.partition(), partition -> new Line());
        line.waiting.add(lease);
        if (!line.busy) {
            due.add(line);
        }
    }

    /** Sends what need not wait, and returns how many verdicts went for the first time. */
    int send(ConsumeCall call) {
        List<Frame> frames = due.stream().map(Settler::nextFrame).toList();
        due.clear();
        int verdicts = 0;
        for (Frame frame : frames) {
            unanswered.put(frame.leases.get(0).message.token(), frame);
            for (Lease lease : frame.leases) {
                if (lease.verdict != null && !lease.verdictSent) {
                    lease.verdictSent = true;
                    verdicts++;
                }
            }
        }
        frames.forEach(frame -> call.send(frame.settlements));
        return verdicts;
    }

    private static Frame nextFrame(Line line) {
        List<Lease> leases = new ArrayList<>();
        Settlements.Builder settlements = Settlements.newBuilder();
        int bytes = 0;
        while (!line.waiting.isEmpty() && leases.size() < FRAME_SETTLEMENTS_MAX && bytes < FRAME_BYTES_MAX) {
            Lease lease = line.waiting.pollFirst();
            Settlement settlement = lease.toSettlement();
            leases.add(lease);
            settlements.addSettlements(settlement);
            bytes += settlement.getSerializedSize();
        }
        line.busy = true;
        return new Frame(line, leases, settlements.build(), System.nanoTime());
    }

    void answered(SettleResponse answer) {
        Frame frame = unanswered.remove(answer.getResults(0).getToken());
        MqException passing = null;
        for (int i = 0; i < frame.leases.size(); i++) {
            SettleResult result = answer.getResults(i);
            MqException failure = result.hasFailed() ? Errors.of(result.getFailed()) : null;
            if (failure != null && (failure.isRetryable() || failure.isOutcomeUnknown())) {
                passing = failure;
                repeat(frame, i);
            } else {
                tell(frame, i, result, failure);
            }
        }
        if (passing == null) {
            frame.line.retry.reset();
            free(frame.line);
            return;
        }
        ClientLoop.Timer unused = connection
                .loop()
                .after(passing.retryAfter().orElseGet(frame.line.retry::next), () -> {
                    free(frame.line);
                    onRetry.run();
                });
    }

    private void tell(Frame frame, int index, SettleResult result, MqException failure) {
        Lease lease = frame.leases.get(index);
        if (!frame.isRenewal(index)) {
            owner.settled(lease, failure == null ? DeliveryState.of(result.getState()) : null, failure);
        } else if (failure == null) {
            owner.renewed(lease, frame.sentNanos);
        } else {
            owner.notRenewed(lease);
        }
    }

    /** The call was lost, and with it the answers that were to come. */
    void interrupted() {
        for (Frame frame : unanswered.values()) {
            for (int i = 0; i < frame.leases.size(); i++) {
                repeat(frame, i);
            }
            free(frame.line);
        }
        unanswered.clear();
    }

    private static void repeat(Frame frame, int index) {
        Lease lease = frame.leases.get(index);
        lease.outcomeUnknown |= !frame.isRenewal(index);
        frame.line.waiting.add(lease);
    }

    private void free(Line line) {
        line.busy = false;
        if (!line.waiting.isEmpty()) {
            due.add(line);
        }
    }
}
