package io.mq.client;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.mq.client.internal.support.Times;
import io.mq.proto.AdminServiceGrpc.AdminServiceImplBase;
import io.mq.proto.Leader;
import io.mq.proto.ShardLeader;
import io.mq.proto.WatchLeaderRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports the leader that the test has set. Initially there is no leader.
 *
 * <p>Guarded by {@code this}.
 */
final class FakeLeaderService extends AdminServiceImplBase {

    private final List<StreamObserver<Leader>> watching = new ArrayList<>();
    private Leader current = Leader.getDefaultInstance();

    @Override
    public synchronized void watchLeader(WatchLeaderRequest request, StreamObserver<Leader> answers) {
        watching.add(answers);
        answers.onNext(current);
    }

    /** @param address the leader's address, or empty if the responding server is the leader */
    synchronized void setLeader(String address) {
        broadcast(current.toBuilder().setNodeId("n").setGrpcAddress(address).build());
    }

    synchronized void clearLeader() {
        broadcast(current.toBuilder().clearNodeId().clearGrpcAddress().build());
    }

    /** Sets the address of each shard's leader. */
    synchronized void setShardLeaders(List<String> addresses) {
        Leader.Builder next = current.toBuilder()
                .setNodeId("n")
                .setGrpcAddress(addresses.get(0))
                .clearOthers();
        addresses.stream()
                .skip(1)
                .forEach(address ->
                        next.addOthers(ShardLeader.newBuilder().setNodeId("n").setGrpcAddress(address)));
        broadcast(next.build());
    }

    /** Tells clients to expect a heartbeat within the given time, but never sends one. */
    synchronized void announceHeartbeatInterval(Duration time) {
        broadcast(current.toBuilder().setNextWithin(Times.toProto(time)).build());
    }

    synchronized void breakStreams(StatusRuntimeException why) {
        watching.forEach(each -> each.onError(why));
        watching.clear();
    }

    private void broadcast(Leader leader) {
        current = leader;
        watching.forEach(each -> each.onNext(leader));
    }
}
