package io.mq.client;

import com.google.protobuf.ByteString;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * All that a worker holds, whichever stream has brought it. Each lease leaves by a verdict: the listener's, or a release
 * where it was not begun.
 *
 * <p>Confined to the loop.
 */
final class HeldLeases implements Settler.Owner {

    private static final Settlement RELEASE = SettleException.release().verdict();

    private record Key(int partition, ByteString bytes) {}

    private final ListenerThreads threads;
    private final SettlementReports reports;
    private final Settler settler;

    /** In the order of arrival. */
    private final Set<Lease> held = new LinkedHashSet<>();

    private long arrived;

    /** The number of the first lease of the present stream. */
    private long firstOfStream;

    /** @param onRetry runs when the settler has something to send again */
    HeldLeases(Connection connection, ListenerThreads threads, SettlementReports reports, Runnable onRetry) {
        this.threads = threads;
        this.reports = reports;
        this.settler = new Settler(connection, this, onRetry);
    }

    Settler settler() {
        return settler;
    }

    void receive(ReceiveResponse leased) {
        Duration length = Times.of(leased.getLease());
        long now = System.nanoTime();
        Map<Key, Lease> lastOfKey = new HashMap<>();
        List<Lease> firsts = new ArrayList<>();
        for (io.mq.proto.Message message : leased.getMessagesList()) {
            Lease lease = new Lease(new LeasedMessage(message), arrived++, length, now);
            held.add(lease);
            Lease before =
                    message.hasKey() ? lastOfKey.put(new Key(message.getPartition(), message.getKey()), lease) : null;
            if (before == null) {
                firsts.add(lease);
            } else {
                before.successor = lease;
            }
        }
        firsts.forEach(threads::submit);
    }

    /** Takes over the verdicts that the listener has come to. */
    void collectVerdicts() {
        for (ListenerThreads.Finished finished : threads.takeFinished()) {
            finished.lease().verdict = finished.verdict();
            settler.add(finished.lease());
            if (finished.verdict().getAction() != Action.ACK) {
                dropFrom(finished.lease());
            }
        }
    }

    void renewDue() {
        long now = System.nanoTime();
        renewable().filter(lease -> lease.isRenewalDue(now)).forEach(settler::add);
    }

    /** Renews what earlier streams have brought, and returns whether there is any. */
    boolean renewInherited() {
        List<Lease> inherited =
                renewable().filter(lease -> lease.number < firstOfStream).toList();
        inherited.forEach(settler::add);
        return !inherited.isEmpty();
    }

    private Stream<Lease> renewable() {
        return held.stream().filter(lease -> lease.verdict == null && !lease.message.isLeaseLost());
    }

    @Override
    public void renewed(Lease lease, long askedNanos) {
        if (lease.renewed(askedNanos)) {
            threads.submit(lease);
        }
    }

    @Override
    public void notRenewed(Lease lease) {
        lease.message.loseLease();
        dropFrom(lease);
    }

    @Override
    public void settled(Lease lease, DeliveryState state, MqException failure) {
        held.remove(lease);
        if (!lease.wasBegun()) {
            return;
        }
        if (failure != null) {
            dropFrom(lease);
        }
        reports.add(
                lease.message, state, failure != null && lease.outcomeUnknown ? failure.withUnknownOutcome() : failure);
    }

    /** Drops what is not begun of a key's messages, which would overtake one that comes again. */
    private void dropFrom(Lease first) {
        for (Lease lease = first; lease != null; lease = lease.successor) {
            drop(lease);
        }
    }

    void dropAllNotBegun() {
        held.forEach(this::drop);
    }

    /**
     * The server has mostly taken the message back by itself. It has not after an ack that counted and was refused when it
     * was repeated; without the release, that would cost the key's next message a lease and an attempt.
     */
    private void drop(Lease lease) {
        if (lease.tryDrop()) {
            lease.verdict = RELEASE;
            settler.add(lease);
        }
    }

    /** The stream was lost: nothing more is begun before its lease is renewed. */
    void interrupted() {
        long now = System.nanoTime();
        firstOfStream = arrived;
        held.forEach(lease -> lease.doubt(now));
        settler.interrupted();
    }

    /** How many take room of the prefetch. */
    long countWithoutVerdictSent() {
        return held.stream().filter(lease -> !lease.verdictSent).count();
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** Fails the settlement of all that was begun. */
    void giveUp(MqException why) {
        settler.interrupted();
        dropAllNotBegun();
        for (Lease lease : List.copyOf(held)) {
            lease.message.loseLease();
            settled(lease, null, why);
        }
    }
}
