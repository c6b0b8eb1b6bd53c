package io.mq.grpc.forward;

import io.grpc.HandlerRegistry;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.mq.core.broker.Broker;
import io.mq.core.broker.Router;
import io.mq.core.cluster.Operation;
import io.mq.core.session.ApiOperation;
import io.mq.grpc.wire.RequestAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Asks the {@link Router} at the start of each call whether to serve the call on this node or to forward it. A single
 * node, or the leader of a one-shard cluster, uses the local handler directly, so routing adds no cost per message.
 */
public final class Routing extends HandlerRegistry {

    private final Router router;
    private final ServerServiceDefinition service;
    private final Map<String, Supplier<ServerMethodDefinition<?, ?>>> handlers = new HashMap<>();

    public Routing(Broker broker, ServerServiceDefinition service, Forwarding forwarding) {
        this.router = broker.router();
        this.service = service;
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            String name = method.getMethodDescriptor().getFullMethodName();
            // Routing by the first request is needed only with several shards. With one shard, its leader coordinates
            // every group, so the request does not affect the route.
            if (RequestAddress.isRoutedByRequest(name) && broker.leaderships().size() > 1) {
                ServerMethodDefinition<?, ?> addressed = forwarding.addressed(method);
                handlers.put(name, () -> addressed);
            } else {
                Operation operation = operationOf(ApiOperation.requireRpc(name).route());
                ServerMethodDefinition<?, ?> forwarded = forwarding.of(method);
                handlers.put(name, () -> router.route(operation).isLeading() ? method : forwarded);
            }
        }
    }

    /** Returns the operation of a call that is routed without reading its first request. */
    private static Operation operationOf(ApiOperation.Route route) {
        return switch (route) {
            case LOCAL -> Operation.LOCAL;
            case MESSAGES, RECEIVER, TRANSACTION -> Operation.MESSAGES;
            case CATALOG, GROUP, SUBSCRIBER, CONSUMER, MEMBER -> Operation.CATALOG;
        };
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
        return List.of(service);
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
        Supplier<ServerMethodDefinition<?, ?>> handler = handlers.get(name);
        return handler == null ? null : handler.get();
    }
}
