package io.mq.grpc.service;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.mq.core.filter.Ambiguities;
import io.mq.grpc.wire.RawMethods;
import io.mq.proto.MessageQueueServiceGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Adds the response header {@code mq-warning} to calls that succeed, but may not do what the caller meant. */
public final class Warnings {

    private static final Metadata.Key<String> HEADER = Metadata.Key.of("mq-warning", Metadata.ASCII_STRING_MARSHALLER);

    private final Map<String, Check<?>> checksByMethod = new HashMap<>();

    /** Examines a call's first request before the handler does. The result is used only if the handler responds. */
    private interface Check<Q> {
        Supplier<Optional<String>> start(Q request);
    }

    public Warnings() {
        addFilter(
                MessageQueueServiceGrpc.getAlterConsumerGroupMethod(),
                request -> request.getSettings().getFilter());
        addFilter(
                MessageQueueServiceGrpc.getConsumeMethod(),
                request -> request.getInit().getSelector());
        addFilter(MessageQueueServiceGrpc.getReceiveMethod(), request -> request.getSelector());
        addFilter(MessageQueueServiceGrpc.getListQueuedMessagesMethod(), request -> request.getSelector());
        addFilter(MessageQueueServiceGrpc.getAcquireClaimMethod(), request -> "jms:" + request.getSelector());
        addSearch(
                MessageQueueServiceGrpc.getListScheduledMethod(),
                request -> request.getCriteria().getFilter());
        addSearch(
                MessageQueueServiceGrpc.getCancelMatchingScheduledMethod(),
                request -> request.getCriteria().getFilter());
    }

    private <Q> void addFilter(MethodDescriptor<Q, ?> method, Function<Q, String> filter) {
        add(method, request -> () -> Ambiguities.warning(filter.apply(request)));
    }

    private <Q> void addSearch(MethodDescriptor<Q, ?> method, Function<Q, String> filter) {
        add(method, request -> () -> Ambiguities.warningForSearch(filter.apply(request)));
    }

    private <Q> void add(MethodDescriptor<Q, ?> method, Check<Q> check) {
        checksByMethod.put(method.getFullMethodName(), check);
    }

    /** Returns a copy of the service that sends warnings. */
    public ServerServiceDefinition in(ServerServiceDefinition service) {
        return RawMethods.each(service, this::checked);
    }

    private <Q, A> ServerMethodDefinition<Q, A> checked(ServerMethodDefinition<Q, A> method) {
        @SuppressWarnings("unchecked") // add() pairs each method with a check of its request type.
        Check<Q> check =
                (Check<Q>) checksByMethod.get(method.getMethodDescriptor().getFullMethodName());
        if (check == null) {
            return method;
        }
        return method.withServerCallHandler((call, headers) -> {
            WarnedCall<Q, A> warned = new WarnedCall<>(call);
            return new SimpleForwardingServerCallListener<Q>(
                    method.getServerCallHandler().startCall(warned, headers)) {
                private boolean isChecked;

                @Override
                public void onMessage(Q request) {
                    if (!isChecked) {
                        isChecked = true;
                        warned.warning = check.start(request);
                    }
                    super.onMessage(request);
                }
            };
        });
    }

    private static final class WarnedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        volatile Supplier<Optional<String>> warning = Optional::empty;

        WarnedCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            // Metadata allows only printable ASCII.
            warning.get().ifPresent(text -> headers.put(HEADER, text.replaceAll("[^ -~]", "?")));
            // Releases the request, which a stream would otherwise keep in memory.
            warning = Optional::empty;
            super.sendHeaders(headers);
        }
    }
}
