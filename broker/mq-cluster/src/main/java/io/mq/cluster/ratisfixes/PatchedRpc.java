package io.mq.cluster.ratisfixes;

import java.util.Optional;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ratis's gRPC transport, with {@link GuardedServer} for incoming requests and {@link RetryingAppender} for replication.
 */
public final class PatchedRpc implements RpcType {

    @Override
    public String name() {
        return PatchedRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    private static final class Factory extends GrpcFactory {

        private final Optional<RollbackGuard> rollbacks;

        Factory(Parameters parameters) {
            super(parameters);
            this.rollbacks = RollbackGuard.find(parameters);
        }

        @Override
        public SupportedRpcType getRpcType() {
            return SupportedRpcType.GRPC;
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            RaftServer guarded = GuardedServer.of(server);
            return rollbacks
                    .map(guard -> guard.outgoing(super.newRaftServerRpc(guard.incoming(guarded))))
                    .orElseGet(() -> super.newRaftServerRpc(guarded));
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
            return new RetryingAppender(server, leader, follower);
        }
    }
}
