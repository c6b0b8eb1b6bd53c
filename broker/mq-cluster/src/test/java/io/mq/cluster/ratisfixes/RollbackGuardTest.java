package io.mq.cluster.ratisfixes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.cluster.upgrade.TooOldException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;

class RollbackGuardTest {

    private static final RequestVoteRequestProto VOTE = RequestVoteRequestProto.newBuilder()
            .setServerRequest(RaftRpcRequestProto.newBuilder()
                    .setReplyId(RaftPeerId.valueOf("voter").toByteString())
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.randomId())))
            .build();

    private final Node candidate = new Node();
    private final Node voter = new Node();
    private int handledRequests;

    private final RaftServer ratis = fake(RaftServer.class, (proxy, method, arguments) -> {
        if (method.getName().equals("getId")) {
            return RaftPeerId.valueOf("voter");
        } else if (method.getName().equals("getDivision")) {
            return fake(RaftServer.Division.class, (division, getter, none) -> null);
        }
        handledRequests++;
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(true))
                .build();
    });

    private final RaftServer guarded = GuardedServer.of(ratis, Optional.of(voter.guard()));

    @Test
    void rolledBackNodeNeitherVotesNorAcknowledges() {
        candidate.rememberedMark = 1;

        assertThatIOException().isThrownBy(() -> askForVote(guarded, VOTE));
        assertThatIOException()
                .isThrownBy(() -> guarded.appendEntriesAsync(AppendEntriesRequestProto.getDefaultInstance())
                        .join())
                .withMessage("rolled back");
        assertThat(handledRequests).isZero();
    }

    @Test
    void rolledBackCandidateDiscardsTheVoteAndAsksNoMore() {
        voter.rememberedMark = 1;

        assertThatIOException().isThrownBy(() -> askForVote(guarded, VOTE));
        assertThatIOException().isThrownBy(() -> askForVote(guarded, VOTE));
        assertThat(handledRequests).isOne();
    }

    @Test
    void preVoteDoesNotCountAsAVote() throws IOException {
        askForVote(guarded, VOTE.toBuilder().setPreVote(true).build());
        assertThat(candidate.votes + voter.votes).isZero();

        askForVote(guarded, VOTE);
        assertThat(candidate.votes).isEqualTo(voter.votes).isOne();
    }

    @Test
    void versionsWithoutMarksNeitherGetVotesNorGiveThem() {
        assertThatExceptionOfType(TooOldException.class).isThrownBy(() -> guarded.requestVote(VOTE));
        assertThat(handledRequests).isZero();

        assertThatExceptionOfType(TooOldException.class).isThrownBy(() -> askForVote(ratis, VOTE));
        assertThat(candidate.votes).isZero();
    }

    private RequestVoteReplyProto askForVote(RaftServer server, RequestVoteRequestProto request) throws IOException {
        GrpcServices network = fake(
                GrpcServices.class,
                (proxy, method, arguments) -> server.requestVote((RequestVoteRequestProto) arguments[0]));
        return candidate.guard().outgoing(network).requestVote(request);
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** A node whose own mark is 0. */
    private static final class Node implements RollbackCheck {
        private byte rememberedMark;
        private boolean isRolledBack;
        private int votes;

        RollbackGuard guard() {
            Parameters parameters = new Parameters();
            RollbackGuard.install(parameters, this);
            return RollbackGuard.find(parameters).orElseThrow();
        }

        @Override
        public byte[] markOf(String peerId) {
            return new byte[] {rememberedMark};
        }

        @Override
        public void compare(String peerId, byte[] mark, String sender) throws IOException {
            isRolledBack |= mark.length > 0 && mark[0] > 0;
            requireCurrent();
        }

        @Override
        public void voted() {
            votes++;
        }

        @Override
        public void requireCurrent() throws IOException {
            if (isRolledBack) {
                throw new IOException("rolled back");
            }
        }
    }
}
