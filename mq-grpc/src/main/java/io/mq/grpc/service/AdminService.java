package io.mq.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.core.access.Permission;
import io.mq.core.broker.Broker;
import io.mq.core.session.AccessAdministration;
import io.mq.core.session.ClusterSession;
import io.mq.core.session.Session;
import io.mq.core.session.TokenAdministration;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.wire.AccessMessages;
import io.mq.grpc.wire.ClusterMessages;
import io.mq.grpc.wire.PlanMessages;
import io.mq.grpc.wire.Times;
import io.mq.grpc.wire.TopicMessages;
import io.mq.proto.AccessRule;
import io.mq.proto.AddAccessRuleRequest;
import io.mq.proto.AdminServiceGrpc.AdminServiceImplBase;
import io.mq.proto.AlterUserRequest;
import io.mq.proto.Caller;
import io.mq.proto.ClusterDescription;
import io.mq.proto.CreateTokenRequest;
import io.mq.proto.CreateTokenResponse;
import io.mq.proto.CreateUserRequest;
import io.mq.proto.DeleteAccessRuleRequest;
import io.mq.proto.DeleteAccessRuleResponse;
import io.mq.proto.DeleteQuotaRequest;
import io.mq.proto.DeleteQuotaResponse;
import io.mq.proto.DeleteTokenRequest;
import io.mq.proto.DeleteTokenResponse;
import io.mq.proto.DeleteUserRequest;
import io.mq.proto.DeleteUserResponse;
import io.mq.proto.DescribeCallerRequest;
import io.mq.proto.DescribeClusterRequest;
import io.mq.proto.DrainNodeRequest;
import io.mq.proto.ExplainAccessRequest;
import io.mq.proto.ExplainAccessResponse;
import io.mq.proto.FinishUpgradeRequest;
import io.mq.proto.Leader;
import io.mq.proto.ListAccessRulesRequest;
import io.mq.proto.ListAccessRulesResponse;
import io.mq.proto.ListAuditEventsRequest;
import io.mq.proto.ListAuditEventsResponse;
import io.mq.proto.ListQuotasRequest;
import io.mq.proto.ListQuotasResponse;
import io.mq.proto.ListTokensRequest;
import io.mq.proto.ListTokensResponse;
import io.mq.proto.ListUsersRequest;
import io.mq.proto.ListUsersResponse;
import io.mq.proto.PingRequest;
import io.mq.proto.PingResponse;
import io.mq.proto.Quota;
import io.mq.proto.RemoveNodeRequest;
import io.mq.proto.ResumeNodeRequest;
import io.mq.proto.SetQuotaRequest;
import io.mq.proto.ShredTopicRequest;
import io.mq.proto.ShredTopicResponse;
import io.mq.proto.TransferLeaderRequest;
import io.mq.proto.User;
import io.mq.proto.WatchLeaderRequest;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Implements the gRPC service for operators: cluster administration and access control. */
public final class AdminService extends AdminServiceImplBase {

    private final String nodeId;
    private final String version;
    private final InstantSource clock;
    private final AuthInterceptor auth;
    private final UnaryResponder responses;
    private final LeaderWatches leaderWatches;

    public AdminService(
            Broker broker,
            InstantSource clock,
            UnaryResponder responses,
            LeaderWatches leaderWatches,
            AuthInterceptor auth) {
        this.nodeId = broker.status().nodeId();
        this.version = broker.status().version();
        this.clock = clock;
        this.auth = auth;
        this.responses = responses;
        this.leaderWatches = leaderWatches;
    }

    @Override
    public void ping(PingRequest request, StreamObserver<PingResponse> caller) {
        caller.onNext(echo(request));
        caller.onCompleted();
    }

    @Override
    public StreamObserver<PingRequest> pingStream(StreamObserver<PingResponse> caller) {
        PingStream opened = new PingStream(this::echo, (ServerCallStreamObserver<PingResponse>) caller);
        opened.begin();
        return opened;
    }

    @Override
    public void watchLeader(WatchLeaderRequest request, StreamObserver<Leader> caller) {
        leaderWatches.open((ServerCallStreamObserver<Leader>) caller);
    }

    @Override
    public void describeCluster(DescribeClusterRequest request, StreamObserver<ClusterDescription> caller) {
        sendCluster(caller, ClusterSession::describe);
    }

    @Override
    public void drainNode(DrainNodeRequest request, StreamObserver<ClusterDescription> caller) {
        sendCluster(caller, cluster -> cluster.drainNode(request.getNodeId()));
    }

    @Override
    public void resumeNode(ResumeNodeRequest request, StreamObserver<ClusterDescription> caller) {
        sendCluster(caller, cluster -> cluster.resumeNode(request.getNodeId()));
    }

    @Override
    public void removeNode(RemoveNodeRequest request, StreamObserver<ClusterDescription> caller) {
        sendCluster(caller, cluster -> cluster.removeNode(request.getNodeId()));
    }

    @Override
    public void transferLeader(TransferLeaderRequest request, StreamObserver<ClusterDescription> caller) {
        sendCluster(caller, cluster -> cluster.transferLeader(request.getShard(), request.getNodeId()));
    }

    @Override
    public void finishUpgrade(FinishUpgradeRequest request, StreamObserver<ClusterDescription> caller) {
        sendCluster(caller, ClusterSession::finishUpgrade);
    }

    private void sendCluster(
            StreamObserver<ClusterDescription> caller,
            Function<ClusterSession, CompletableFuture<io.mq.core.cluster.ClusterDescription>> operation) {
        responses.send(caller, () -> {
            Session session = auth.currentSession();
            return operation
                    .apply(session.cluster())
                    .thenApplyAsync(cluster -> ClusterMessages.toProto(cluster, session.historyId()), responses.loop());
        });
    }

    @Override
    public void shredTopic(ShredTopicRequest request, StreamObserver<ShredTopicResponse> caller) {
        responses.send(
                caller,
                () -> auth.currentSession()
                        .plans()
                        .shredTopic(request.getName(), PlanMessages.confirmation(false, request.getPlan())),
                shredded -> TopicMessages.toProto(shredded.result()));
    }

    @Override
    public void describeCaller(DescribeCallerRequest request, StreamObserver<Caller> caller) {
        caller.onNext(AccessMessages.toProto(auth.currentSession().authorizer().caller()));
        caller.onCompleted();
    }

    @Override
    public void listUsers(ListUsersRequest request, StreamObserver<ListUsersResponse> caller) {
        AccessAdministration access = auth.currentSession().access();
        responses.compute(caller, () -> {
            ListUsersResponse.Builder response = ListUsersResponse.newBuilder();
            access.users().forEach(user -> response.addUsers(AccessMessages.toProto(user)));
            return response.addAllDeleted(access.deletedUsers()).build();
        });
    }

    @Override
    public void createUser(CreateUserRequest request, StreamObserver<User> caller) {
        responses.send(
                caller,
                () -> auth.currentSession()
                        .access()
                        .createUser(
                                request.getName(),
                                request.hasPassword() ? Optional.of(request.getPassword()) : Optional.empty(),
                                Set.copyOf(request.getRolesList()),
                                request.getTakeOver()),
                AccessMessages::toProto);
    }

    @Override
    public void alterUser(AlterUserRequest request, StreamObserver<User> caller) {
        responses.send(
                caller,
                () -> auth.currentSession().access().alterUser(request.getName(), AccessMessages.change(request)),
                AccessMessages::toProto);
    }

    @Override
    public void deleteUser(DeleteUserRequest request, StreamObserver<DeleteUserResponse> caller) {
        responses.send(
                caller,
                () -> request.getForget()
                        ? auth.currentSession().access().forgetUser(request.getName())
                        : auth.currentSession().access().deleteUser(request.getName()),
                tokens -> DeleteUserResponse.newBuilder()
                        .addAllTokens(
                                tokens.stream().map(AccessMessages::toProto).toList())
                        .build());
    }

    @Override
    public void listAccessRules(ListAccessRulesRequest request, StreamObserver<ListAccessRulesResponse> caller) {
        AccessAdministration access = auth.currentSession().access();
        responses.compute(caller, () -> {
            ListAccessRulesResponse.Builder response = ListAccessRulesResponse.newBuilder();
            access.rules().forEach(rule -> response.addRules(AccessMessages.toProto(rule)));
            return response.build();
        });
    }

    @Override
    public void addAccessRule(AddAccessRuleRequest request, StreamObserver<AccessRule> caller) {
        AccessRule rule = request.getRule();
        responses.send(
                caller,
                () -> auth.currentSession()
                        .access()
                        .addRule(
                                !rule.getDeny(),
                                AccessMessages.subject(rule.getUser(), rule.getRole()),
                                AccessMessages.permission(rule),
                                request.getCustomRole()),
                AccessMessages::toProto);
    }

    @Override
    public void deleteAccessRule(DeleteAccessRuleRequest request, StreamObserver<DeleteAccessRuleResponse> caller) {
        responses.send(
                caller,
                () -> auth.currentSession().access().deleteRule(request.getId()),
                done -> DeleteAccessRuleResponse.getDefaultInstance());
    }

    @Override
    public void listQuotas(ListQuotasRequest request, StreamObserver<ListQuotasResponse> caller) {
        AccessAdministration access = auth.currentSession().access();
        responses.compute(caller, () -> {
            ListQuotasResponse.Builder response = ListQuotasResponse.newBuilder();
            access.quotas().forEach(quota -> response.addQuotas(AccessMessages.toProto(quota)));
            return response.build();
        });
    }

    @Override
    public void setQuota(SetQuotaRequest request, StreamObserver<Quota> caller) {
        responses.send(
                caller,
                () -> auth.currentSession().access().setQuota(AccessMessages.quota(request.getQuota())),
                AccessMessages::toProto);
    }

    @Override
    public void deleteQuota(DeleteQuotaRequest request, StreamObserver<DeleteQuotaResponse> caller) {
        responses.send(
                caller,
                () -> auth.currentSession()
                        .access()
                        .deleteQuota(AccessMessages.subject(request.getUser(), request.getRole())),
                done -> DeleteQuotaResponse.getDefaultInstance());
    }

    @Override
    public void listTokens(ListTokensRequest request, StreamObserver<ListTokensResponse> caller) {
        TokenAdministration tokens = auth.currentSession().tokens();
        responses.compute(caller, () -> {
            ListTokensResponse.Builder response = ListTokensResponse.newBuilder();
            tokens.list().forEach(token -> response.addTokens(AccessMessages.toProto(token)));
            return response.build();
        });
    }

    @Override
    public void createToken(CreateTokenRequest request, StreamObserver<CreateTokenResponse> caller) {
        responses.send(
                caller,
                () -> auth.currentSession()
                        .tokens()
                        .create(
                                request.getOwner().isEmpty() ? Optional.empty() : Optional.of(request.getOwner()),
                                request.getLabel(),
                                request.hasExpiresIn()
                                        ? Optional.of(Times.duration("expires_in", request.getExpiresIn()))
                                        : Optional.empty(),
                                request.getLimitsList().stream()
                                        .map(Permission::parse)
                                        .toList()),
                AccessMessages::toProto);
    }

    @Override
    public void deleteToken(DeleteTokenRequest request, StreamObserver<DeleteTokenResponse> caller) {
        responses.send(
                caller,
                () -> auth.currentSession().tokens().delete(request.getId()),
                done -> DeleteTokenResponse.getDefaultInstance());
    }

    @Override
    public void explainAccess(ExplainAccessRequest request, StreamObserver<ExplainAccessResponse> caller) {
        AccessAdministration access = auth.currentSession().access();
        responses.compute(
                caller,
                () -> AccessMessages.toProto(access.explain(
                        request.getUser().isEmpty() ? Optional.empty() : Optional.of(request.getUser()),
                        Set.copyOf(request.getProviderRolesList()),
                        request.getOperation(),
                        request.getResource())));
    }

    @Override
    public void listAuditEvents(ListAuditEventsRequest request, StreamObserver<ListAuditEventsResponse> caller) {
        responses.send(caller, () -> auth.currentSession().access().audit(request.getLimit()), AccessMessages::toProto);
    }

    private PingResponse echo(PingRequest request) {
        return PingResponse.newBuilder()
                .setPayload(request.getPayload())
                .setNodeId(nodeId)
                .setVersion(version)
                .setTime(Times.toProto(clock.instant()))
                .build();
    }
}
