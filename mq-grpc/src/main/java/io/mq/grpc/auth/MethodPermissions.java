package io.mq.grpc.auth;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.mq.core.session.ApiOperation;
import io.mq.core.session.Session;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the authorization that each gRPC method requires before a call may start. The server refuses to start if a
 * method has no {@link ApiOperation}, so a new method cannot be left unprotected by accident.
 */
public final class MethodPermissions {

    private enum Requirement {
        /** Requires no authentication. Intended for health probes. */
        NONE,
        AUTHENTICATED,
        DESCRIBE_CLUSTER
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
        ApiOperation.rpcs().forEach(rpc -> byMethod.put(rpc.method(), requirementOf(rpc.permission())));
    }

    private static Requirement requirementOf(ApiOperation.Permission permission) {
        return switch (permission) {
            case ANY_USER, BY_SESSION -> Requirement.AUTHENTICATED;
        };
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
            throw ApiOperation.undeclared(method);
        }
        return required;
    }

    boolean allowsAnonymous(String method) {
        return requirement(method) == Requirement.NONE;
    }

    /** @throws io.mq.core.error.BrokerException if the caller is not allowed to start the call */
    void authorize(String method, Session session) {
        switch (requirement(method)) {
            case AUTHENTICATED -> session.requireUser();
            case DESCRIBE_CLUSTER -> session.cluster().requireVisible();
            case NONE -> {}
        }
    }
}
