package io.mq.client.internal.connection;

import io.mq.shaded.io.grpc.CallOptions;
import io.mq.shaded.io.grpc.Channel;
import io.mq.shaded.io.grpc.ClientCall;
import io.mq.shaded.io.grpc.ClientInterceptor;
import io.mq.shaded.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.mq.shaded.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.mq.shaded.io.grpc.Metadata;
import io.mq.shaded.io.grpc.MethodDescriptor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;

/** Logs each distinct {@code mq-warning} response header once. Thread-safe. */
final class ServerWarnings implements ClientInterceptor {
    private static final Logger LOG = System.getLogger("io.mq.client.MqClient");
    private static final Metadata.Key<String> HEADER = Metadata.Key.of("mq-warning", Metadata.ASCII_STRING_MARSHALLER);

    /** Keeps an application that generates its selectors from flooding the log. */
    private static final int WARNINGS_MAX = 100;

    private final Set<String> logged = new HashSet<>();

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(logging(listener), headers);
            }
        };
    }

    private <A> ClientCall.Listener<A> logging(ClientCall.Listener<A> listener) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onHeaders(Metadata headers) {
                String warning = headers.get(HEADER);
                if (warning != null && isNew(warning)) {
                    LOG.log(Level.WARNING, "The server warns: {0}", warning);
                }
                super.onHeaders(headers);
            }
        };
    }

    private synchronized boolean isNew(String warning) {
        return logged.size() < WARNINGS_MAX && logged.add(warning);
    }
}
