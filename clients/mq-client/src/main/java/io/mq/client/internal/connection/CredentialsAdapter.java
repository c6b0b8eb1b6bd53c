package io.mq.client.internal.connection;

import io.grpc.TlsChannelCredentials.Feature;
import io.mq.shaded.io.grpc.Attributes;
import io.mq.shaded.io.grpc.CallCredentials;
import io.mq.shaded.io.grpc.ChannelCredentials;
import io.mq.shaded.io.grpc.ChoiceChannelCredentials;
import io.mq.shaded.io.grpc.CompositeChannelCredentials;
import io.mq.shaded.io.grpc.Grpc;
import io.mq.shaded.io.grpc.InsecureChannelCredentials;
import io.mq.shaded.io.grpc.Metadata;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.io.grpc.Status;
import io.mq.shaded.io.grpc.TlsChannelCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/**
 * Converts the application's gRPC credentials for the relocated gRPC. In this file, {@code io.grpc.X} is the
 * application's type, and a plain {@code X} is the relocated one.
 */
public final class CredentialsAdapter {

    private static final Set<Feature> TLS_FEATURES = Set.of(Feature.MTLS, Feature.CUSTOM_MANAGERS);

    private CredentialsAdapter() {}

    /**
     * Converts channel credentials.
     *
     * @throws IllegalArgumentException if they work only with a particular gRPC transport
     */
    public static ChannelCredentials forChannel(io.grpc.ChannelCredentials credentials) {
        return find(credentials)
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                credentials.getClass().getName()
                                        + " is not supported, because the client has its own copy of gRPC's transport; use"
                                        + " io.grpc.TlsChannelCredentials, which accepts custom key managers and trust managers"));
    }

    private static Optional<ChannelCredentials> find(io.grpc.ChannelCredentials credentials) {
        return switch (credentials) {
            case io.grpc.InsecureChannelCredentials _ -> Optional.of(InsecureChannelCredentials.create());
            case io.grpc.TlsChannelCredentials tls
            when tls.incomprehensible(TLS_FEATURES).isEmpty() -> Optional.of(tls(tls));
            case io.grpc.CompositeChannelCredentials both ->
                find(both.getChannelCredentials())
                        .map(channel ->
                                CompositeChannelCredentials.create(channel, forCalls(both.getCallCredentials())));
            case io.grpc.ChoiceChannelCredentials choice -> {
                ChannelCredentials[] supported = choice.getCredentialsList().stream()
                        .flatMap(one -> find(one).stream())
                        .toArray(ChannelCredentials[]::new);
                yield supported.length == 0
                        ? Optional.empty()
                        : Optional.of(ChoiceChannelCredentials.create(supported));
            }
            case null, default -> Optional.empty();
        };
    }

    private static ChannelCredentials tls(io.grpc.TlsChannelCredentials tls) {
        TlsChannelCredentials.Builder copy = TlsChannelCredentials.newBuilder();
        try {
            if (tls.getKeyManagers() != null) {
                copy.keyManager(tls.getKeyManagers().toArray(KeyManager[]::new));
            } else if (tls.getPrivateKey() != null) {
                copy.keyManager(
                        new ByteArrayInputStream(tls.getCertificateChain()),
                        new ByteArrayInputStream(tls.getPrivateKey()),
                        tls.getPrivateKeyPassword());
            }
            if (tls.getTrustManagers() != null) {
                copy.trustManager(tls.getTrustManagers().toArray(TrustManager[]::new));
            } else if (tls.getRootCertificates() != null) {
                copy.trustManager(new ByteArrayInputStream(tls.getRootCertificates()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return copy.build();
    }

    public static CallCredentials forCalls(io.grpc.CallCredentials credentials) {
        return new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
                ContextAdapter.runAsCaller(
                        () -> credentials.applyRequestMetadata(new Request(request), executor, new Applier(call)));
            }
        };
    }

    static Status relocated(io.grpc.Status status) {
        return Status.fromCodeValue(status.getCode().value())
                .withDescription(status.getDescription())
                .withCause(status.getCause());
    }

    private static final class Applier extends io.grpc.CallCredentials.MetadataApplier {

        private final CallCredentials.MetadataApplier call;

        Applier(CallCredentials.MetadataApplier call) {
            this.call = call;
        }

        @Override
        public void apply(io.grpc.Metadata headers) {
            Metadata copy = new Metadata();
            for (String name : headers.keys()) {
                if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                    headers.getAll(io.grpc.Metadata.Key.of(name, io.grpc.Metadata.BINARY_BYTE_MARSHALLER))
                            .forEach(value -> copy.put(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER), value));
                } else {
                    headers.getAll(io.grpc.Metadata.Key.of(name, io.grpc.Metadata.ASCII_STRING_MARSHALLER))
                            .forEach(value -> copy.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
                }
            }
            call.apply(copy);
            ClientLoop.clearThreadLocals();
        }

        @Override
        public void fail(io.grpc.Status status) {
            call.fail(relocated(status));
            ClientLoop.clearThreadLocals();
        }
    }

    private static final class Request extends io.grpc.CallCredentials.RequestInfo {

        private final CallCredentials.RequestInfo request;

        Request(CallCredentials.RequestInfo request) {
            this.request = request;
        }

        @Override
        public io.grpc.MethodDescriptor<?, ?> getMethodDescriptor() {
            MethodDescriptor<?, ?> method = request.getMethodDescriptor();
            return io.grpc.MethodDescriptor.newBuilder(
                            new Codec<>(method.getRequestMarshaller()), new Codec<>(method.getResponseMarshaller()))
                    .setFullMethodName(method.getFullMethodName())
                    .setType(io.grpc.MethodDescriptor.MethodType.valueOf(
                            method.getType().name()))
                    .build();
        }

        @Override
        public io.grpc.CallOptions getCallOptions() {
            var deadline = request.getCallOptions().getDeadline();
            return deadline == null
                    ? io.grpc.CallOptions.DEFAULT
                    : io.grpc.CallOptions.DEFAULT.withDeadlineAfter(
                            deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
        }

        @Override
        public io.grpc.SecurityLevel getSecurityLevel() {
            return io.grpc.SecurityLevel.valueOf(request.getSecurityLevel().name());
        }

        @Override
        public String getAuthority() {
            return request.getAuthority();
        }

        @Override
        public io.grpc.Attributes getTransportAttrs() {
            Attributes transport = request.getTransportAttrs();
            return io.grpc.Attributes.newBuilder()
                    .set(io.grpc.Grpc.TRANSPORT_ATTR_REMOTE_ADDR, transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                    .set(io.grpc.Grpc.TRANSPORT_ATTR_LOCAL_ADDR, transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR))
                    .set(io.grpc.Grpc.TRANSPORT_ATTR_SSL_SESSION, transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                    .build();
        }
    }

    private record Codec<T>(MethodDescriptor.Marshaller<T> relocated)
            implements io.grpc.MethodDescriptor.Marshaller<T> {
        @Override
        public InputStream stream(T value) {
            return relocated.stream(value);
        }

        @Override
        public T parse(InputStream stream) {
            return relocated.parse(stream);
        }
    }
}
