package io.mq.grpc.auth;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.mq.core.session.Session;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Defines the authorization that each gRPC method requires before a call may start. The server refuses to start if a
 * method is not listed, so a new method cannot be left unprotected by accident.
 */
public final class MethodPermissions {

    private enum Requirement {
        /** Requires no authentication. Intended for health probes. */
        NONE,
        AUTHENTICATED,
        DESCRIBE_CLUSTER,
        /** Requires an authenticated user. The handler's {@link Session} then authorizes each operation. */
        PER_OPERATION
    }

    private final Map<String, Requirement> byMethod = new HashMap<>();

    /** The requirements of gRPC's built-in services, by service name. */
    private final Map<String, Requirement> byService = new HashMap<>();

    public MethodPermissions(boolean isReflectionOpen) {
        Requirement reflection = isReflectionOpen ? Requirement.NONE : Requirement.AUTHENTICATED;
        byService.put("grpc.health.v1.Health", Requirement.NONE);
        byService.put("grpc.reflection.v1.ServerReflection", reflection);
        byService.put("grpc.reflection.v1alpha.ServerReflection", reflection);
        byService.put("grpc.channelz.v1.Channelz", Requirement.DESCRIBE_CLUSTER);
        put(
                AdminServiceGrpc.SERVICE_NAME,
                Requirement.AUTHENTICATED,
                "Ping",
                "PingStream",
                "WatchLeader",
                "DescribeCaller");
        put(
                AdminServiceGrpc.SERVICE_NAME,
                Requirement.PER_OPERATION,
                "DescribeCluster",
                "DrainNode",
                "ResumeNode",
                "RemoveNode",
                "TransferLeader",
                "FinishUpgrade",
                "ShredTopic",
                "ListUsers",
                "CreateUser",
                "AlterUser",
                "DeleteUser",
                "ListAccessRules",
                "AddAccessRule",
                "DeleteAccessRule",
                "ListQuotas",
                "SetQuota",
                "DeleteQuota",
                "ListTokens",
                "CreateToken",
                "DeleteToken",
                "ExplainAccess",
                "ListAuditEvents");
        put(
                MessageQueueServiceGrpc.SERVICE_NAME,
                Requirement.PER_OPERATION,
                "CreateTopic",
                "Publish",
                "PublishBatch",
                "PublishStream",
                "Subscribe",
                "Consume",
                "Join",
                "Fetch",
                "Peek",
                "CommitOffset",
                "ListTopics",
                "DescribeTopic",
                "AlterTopic",
                "DeleteTopic",
                "PurgeTopic",
                "PurgeConsumerGroup",
                "FetchOffsets",
                "Seek",
                "ListConsumerGroups",
                "DescribeConsumerGroup",
                "DeleteConsumerGroup",
                "AlterConsumerGroup",
                "ExplainDelivery",
                "Receive",
                "Settle",
                "ListQueuedMessages",
                "FreeMessages",
                "SkipMessages",
                "EditMessage",
                "Redrive",
                "KeepConnection",
                "CloseConnection",
                "AcquireClaim",
                "ReleaseClaim",
                "Unsubscribe",
                "EnsureDestination",
                "Transact",
                "AbortTransaction",
                "PrepareTransaction",
                "DecideTransaction",
                "ListTransactions",
                "ForgetTransaction",
                "ListScheduled",
                "CancelMatchingScheduled",
                "CancelScheduled");
    }

    private void put(String service, Requirement required, String... methods) {
        Arrays.stream(methods)
                .forEach(method -> byMethod.put(MethodDescriptor.generateFullMethodName(service, method), required));
    }

    /** @throws IllegalStateException if a method of these services has no requirement defined */
    public void requireAll(Collection<ServerServiceDefinition> services) {
        services.stream()
                .flatMap(service -> service.getMethods().stream())
                .map(method -> method.getMethodDescriptor().getFullMethodName())
                .forEach(this::requirement);
    }

    private Requirement requirement(String method) {
        Requirement required = byMethod.get(method);
        if (required == null) {
            required = byService.get(MethodDescriptor.extractFullServiceName(method));
        }
        if (required == null) {
            throw new IllegalStateException("no authorization requirement is defined for " + method);
        }
        return required;
    }

    boolean allowsAnonymous(String method) {
        return requirement(method) == Requirement.NONE;
    }

    /** @throws io.mq.core.error.BrokerException if the caller is not allowed to start the call */
    void authorize(String method, Session session) {
        switch (requirement(method)) {
            case AUTHENTICATED, PER_OPERATION -> session.requireUser();
            case DESCRIBE_CLUSTER -> session.requireClusterVisible();
            case NONE -> {}
        }
    }
}
