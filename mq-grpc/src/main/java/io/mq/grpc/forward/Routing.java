package io.mq.grpc.forward;

import io.grpc.HandlerRegistry;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.mq.core.broker.Broker;
import io.mq.core.cluster.Leadership;
import io.mq.grpc.wire.RequestAddress;
import io.mq.proto.MessageQueueServiceGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides at the start of each call whether this node serves or forwards it. On a single node, or on the leader of a
 * cluster's only shard, routing adds no cost after that decision.
 */
public final class Routing extends HandlerRegistry {

    /** The calls that need no group coordinator. A follower serves them itself if it accepts publishes. */
    private static final Set<String> FOR_ANY_NODE = Set.of(
            MessageQueueServiceGrpc.getFetchMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPeekMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPublishMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPublishBatchMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPublishStreamMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getReceiveMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getSettleMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getListQueuedMessagesMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getFreeMessagesMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getSkipMessagesMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getEditMessageMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getRedriveMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getCancelScheduledMethod().getFullMethodName());

    private final Broker broker;
    private final Leadership leadership;
    private final ServerServiceDefinition service;
    private final Map<String, ServerMethodDefinition<?, ?>> here = new HashMap<>();
    private final Map<String, ServerMethodDefinition<?, ?>> elsewhere = new HashMap<>();

    /** The methods whose calls are routed by their first request. */
    private final Map<String, ServerMethodDefinition<?, ?>> addressed = new HashMap<>();

    public Routing(Broker broker, ServerServiceDefinition service, Forwarding forwarding) {
        this.broker = broker;
        this.leadership = broker.leadership();
        this.service = service;
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            String name = method.getMethodDescriptor().getFullMethodName();
            here.put(name, method);
            elsewhere.put(name, forwarding.of(method));
            if (RequestAddress.isIn(name) && broker.leaderships().size() > 1) {
                addressed.put(name, forwarding.addressed(method));
            }
        }
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
        return List.of(service);
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
        ServerMethodDefinition<?, ?> byItsRequest = addressed.get(name);
        if (byItsRequest != null) {
            return byItsRequest;
        }
        boolean isServedHere =
                leadership.isLeading() || (FOR_ANY_NODE.contains(name) && broker.takesMessagesAnywhere());
        return isServedHere ? here.get(name) : elsewhere.get(name);
    }
}
