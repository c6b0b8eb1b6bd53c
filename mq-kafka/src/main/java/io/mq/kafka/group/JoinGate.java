package io.mq.kafka.group;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;

/**
 * Makes a member of the consumer protocol retry its join while classic members of its group wait for theirs. Kafka's
 * coordinator cannot convert a classic group during its first rebalance: the new member would fail for good, and the
 * classic ones could wait for their rebalance timeout. Also lets a static member repeat its join.
 *
 * <p>Thread-safe. Requests are queued under the lock, so the coordinator sees them in the order of the checks.
 */
final class JoinGate {

    private final GroupCoordinator service;

    /** The latest join of each member, by group. A join that its member has replaced is never answered. */
    private final Map<String, Map<Object, CompletableFuture<?>>> waiting = new HashMap<>();

    JoinGate(GroupCoordinator service) {
        this.service = service;
    }

    synchronized CompletableFuture<JoinGroupResponseData> join(RequestContext context, JoinGroupRequestData request) {
        String group = request.groupId();
        String id = Objects.toString(request.groupInstanceId(), request.memberId());
        Object member = id.isEmpty() ? new Object() : id;
        CompletableFuture<JoinGroupResponseData> join = service.joinGroup(context, request, BufferSupplier.NO_CACHING);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<?> replaced =
                waiting.computeIfAbsent(group, first -> new HashMap<>()).put(member, ended);
        if (replaced != null) {
            replaced.complete(null);
        }
        // Kafka removes a new member after this time, so an older join is no part of a first rebalance.
        var _ = ended.completeOnTimeout(
                        null, GroupCoordinatorConfig.CLASSIC_GROUP_NEW_MEMBER_JOIN_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .thenRun(() -> remove(group, member, ended));
        return join.whenComplete((response, failure) -> {
            ended.complete(null);
            if (failure == null && response.errorCode() == Errors.NONE.code()) {
                endRebalance(group);
            }
        });
    }

    /** Also ends a join that its member has replaced under another id. */
    private synchronized void endRebalance(String group) {
        List.copyOf(waiting.getOrDefault(group, Map.of()).values()).forEach(join -> join.complete(null));
    }

    private synchronized void remove(String group, Object member, CompletableFuture<?> join) {
        waiting.computeIfPresent(group, (name, joins) -> joins.remove(member, join) && joins.isEmpty() ? null : joins);
    }

    synchronized CompletableFuture<ConsumerGroupHeartbeatResponseData> heartbeat(
            RequestContext context, ConsumerGroupHeartbeatRequestData request) {
        if (request.memberEpoch() == ConsumerGroupHeartbeatRequest.JOIN_GROUP_MEMBER_EPOCH
                && waiting.containsKey(request.groupId())) {
            return CompletableFuture.completedFuture(new ConsumerGroupHeartbeatResponseData()
                    .setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
                    .setErrorMessage("the group's classic members are rebalancing; retry"));
        }
        return service.consumerGroupHeartbeat(context, request)
                .thenCompose(response -> response.errorCode() == Errors.UNRELEASED_INSTANCE_ID.code()
                        ? releaseAndJoin(context, request)
                        : CompletableFuture.completedFuture(response));
    }

    /**
     * Kafka's coordinator refuses an instance id even to its owner, who joins again after a lost response or a fenced
     * epoch. It accepts the release only from the owner, and the lock keeps other joins from coming in between.
     */
    private synchronized CompletableFuture<ConsumerGroupHeartbeatResponseData> releaseAndJoin(
            RequestContext context, ConsumerGroupHeartbeatRequestData join) {
        var _ = service.consumerGroupHeartbeat(
                context,
                join.duplicate().setMemberEpoch(ConsumerGroupHeartbeatRequest.LEAVE_GROUP_STATIC_MEMBER_EPOCH));
        return service.consumerGroupHeartbeat(context, join);
    }
}
