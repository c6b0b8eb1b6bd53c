package io.mq.cluster.ratis;

import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.Collection;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Drops or delays messages between the replicas of one process. A request on a cut link fails before the receiver
 * processes it. Links are one-way, but cutting the link from B to A does not affect B's responses to requests from A.
 */
final class LinkFaults {

    private static final Map<Link, LinkFault> FAULTS = new ConcurrentHashMap<>();

    /**
     * The faults to inject into responses to a leader, keyed by the responding node. Such a fault occurs after that
     * node has processed the request.
     */
    private static final Map<String, LinkFault> RESPONSE_FAULTS = new ConcurrentHashMap<>();

    private record Link(String from, String to) {}

    /** A fault that affects a message. A delay blocks the receiver's thread. */
    private interface LinkFault {
        void inject(String from, String to, Object[] message);
    }

    static {
        CodeInjectionForTesting.put("RaftServerImpl.appendEntries", LinkFaults::interceptRequest);
        CodeInjectionForTesting.put("RaftServerImpl.requestVote", LinkFaults::interceptRequest);
        CodeInjectionForTesting.put("RaftServerImpl.appendEntries.logComplete", LinkFaults::interceptResponse);
    }

    private LinkFaults() {}

    static void cut(String from, String to) {
        FAULTS.put(new Link(from, to), LinkFaults::lose);
    }

    /** Loses one message in three, and delays the others. */
    static void degrade(String from, String to, int delayMillisMax, Random random) {
        FAULTS.put(new Link(from, to), lossy(delayMillisMax, random));
    }

    /** Drops or delays a node's responses to leaders. */
    static void degradeResponses(String from, int delayMillisMax, Random random) {
        RESPONSE_FAULTS.put(from, lossy(delayMillisMax, random));
    }

    private static LinkFault lossy(int delayMillisMax, Random random) {
        return (sender, receiver, message) -> {
            if (random.nextInt(3) == 0) {
                lose(sender, receiver, message);
            }
            delay(random.nextInt(delayMillisMax));
        };
    }

    /** Drops the append requests that match the predicate. */
    static void cutEntries(String from, String to, Predicate<AppendEntriesRequestProto> lost) {
        FAULTS.put(new Link(from, to), (sender, receiver, message) -> {
            if (requestIn(message) instanceof AppendEntriesRequestProto request && lost.test(request)) {
                lose(sender, receiver, message);
            }
        });
    }

    /**
     * Returns the request among the intercepted arguments. Returns null for a vote, because its arguments do not
     * include the request.
     */
    private static Object requestIn(Object[] message) {
        return message.length < 2 ? null : message[1];
    }

    static void restore(String from, String to) {
        FAULTS.remove(new Link(from, to));
    }

    /** Restores all links between these nodes. */
    static void restoreAll(Collection<String> nodes) {
        FAULTS.keySet().removeIf(link -> nodes.contains(link.from) && nodes.contains(link.to));
        RESPONSE_FAULTS.keySet().removeIf(nodes::contains);
    }

    private static boolean interceptRequest(Object receiver, Object sender, Object... message) {
        String from = String.valueOf(sender);
        String to = String.valueOf(receiver);
        LinkFault fault = FAULTS.get(new Link(from, to));
        if (fault != null) {
            fault.inject(from, to, message);
        }
        return true;
    }

    private static boolean interceptResponse(Object answering, Object unknown, Object... message) {
        String from = String.valueOf(answering);
        LinkFault fault = RESPONSE_FAULTS.get(from);
        if (fault != null) {
            fault.inject(from, "its leader", message);
        }
        return true;
    }

    private static void lose(String from, String to, Object[] message) {
        throw new UncheckedIOException(new ConnectException(from + " does not reach " + to));
    }

    private static void delay(int millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
