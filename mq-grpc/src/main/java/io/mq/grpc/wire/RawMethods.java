package io.mq.grpc.wire;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Builds a copy of a service in which some methods have different marshallers or handlers. */
public final class RawMethods {

    private final ServerServiceDefinition service;
    private final Map<String, ServerMethodDefinition<?, ?>> replaced = new HashMap<>();

    /** @param service the original service; methods that are not replaced stay unchanged */
    public RawMethods(ServerServiceDefinition service) {
        this.service = service;
    }

    /** Replaces a method's marshallers and handler. */
    public <Q, A> RawMethods replace(
            MethodDescriptor<?, ?> method,
            Marshaller<Q> requests,
            Marshaller<A> responses,
            ServerCallHandler<Q, A> handler) {
        replaced.put(
                method.getFullMethodName(),
                ServerMethodDefinition.create(
                        method.toBuilder(requests, responses).build(), handler));
        return this;
    }

    /** Replaces a unary method's handler and keeps its marshallers. */
    public <Q, A> void replace(MethodDescriptor<Q, A> method, ServerCalls.UnaryMethod<Q, A> handler) {
        replaced.put(
                method.getFullMethodName(), ServerMethodDefinition.create(method, ServerCalls.asyncUnaryCall(handler)));
    }

    public ServerServiceDefinition build() {
        return each(
                service,
                method -> replaced.getOrDefault(method.getMethodDescriptor().getFullMethodName(), method));
    }

    /** Returns a copy of the service with {@code change} applied to each method. */
    public static ServerServiceDefinition each(
            ServerServiceDefinition service, UnaryOperator<ServerMethodDefinition<?, ?>> change) {
        ServiceDescriptor original = service.getServiceDescriptor();
        List<ServerMethodDefinition<?, ?>> methods = original.getMethods().stream()
                .<ServerMethodDefinition<?, ?>>map(
                        method -> change.apply(service.getMethod(method.getFullMethodName())))
                .toList();
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(original.getName()).setSchemaDescriptor(original.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder built = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(built::addMethod);
        return built.build();
    }
}
