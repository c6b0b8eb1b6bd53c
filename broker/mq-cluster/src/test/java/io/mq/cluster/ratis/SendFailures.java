package io.mq.cluster.ratis;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;

/** Injects failures into a leader's replication to a follower, and counts the requests. */
final class SendFailures {

    private record Link(String from, String to) {}

    /** The links on which the next message fails. */
    private static final Set<Link> NEXT = ConcurrentHashMap.newKeySet();

    /** The number of requests with entries that were sent on each link. */
    private static final Map<Link, Integer> SENT = new ConcurrentHashMap<>();

    private static final Map<Link, Integer> HEARTBEATS = new ConcurrentHashMap<>();

    static {
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, SendFailures::fail);
    }

    private SendFailures() {}

    static void failNext(String from, String to) {
        NEXT.add(new Link(from, to));
    }

    static boolean hasHappened(String from, String to) {
        return !NEXT.contains(new Link(from, to));
    }

    static int countOfEntriesSent(String from, String to) {
        return SENT.getOrDefault(new Link(from, to), 0);
    }

    /** Repeats the action for a second, and returns the rate of heartbeats meanwhile. A loaded host only lowers it. */
    static double heartbeatsPerSecond(String from, String to, Runnable action) {
        Link link = new Link(from, to);
        long startNanos = System.nanoTime();
        HEARTBEATS.put(link, 0);
        while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(1)) {
            action.run();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        return HEARTBEATS.get(link) * 1e9 / (System.nanoTime() - startNanos);
    }

    private static boolean fail(Object sender, Object receiver, Object... arguments) {
        if (arguments[0] instanceof AppendEntriesRequestProto request) {
            Link link = new Link(
                    String.valueOf(sender),
                    request.getServerRequest().getReplyId().toStringUtf8());
            (request.getEntriesCount() > 0 ? SENT : HEARTBEATS).merge(link, 1, Integer::sum);
            if (NEXT.remove(link)) {
                throw new IllegalStateException("as asked for");
            }
        }
        return true;
    }
}
