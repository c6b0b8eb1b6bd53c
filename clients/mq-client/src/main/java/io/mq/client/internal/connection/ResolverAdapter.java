package io.mq.client.internal.connection;

import io.mq.shaded.io.grpc.Attributes;
import io.mq.shaded.io.grpc.ChannelLogger;
import io.mq.shaded.io.grpc.EquivalentAddressGroup;
import io.mq.shaded.io.grpc.NameResolver;
import io.mq.shaded.io.grpc.StatusOr;
import java.net.URI;
import java.util.List;
import java.util.Map;

/**
 * Lets the relocated gRPC use a name resolver that was written for the application's gRPC. It passes on addresses,
 * their authorities and the service config. In this file, {@code io.grpc.X} is the application's type, and a plain
 * {@code X} is the relocated one.
 */
public final class ResolverAdapter extends NameResolver {

    private final Args args;
    private final ClientLoop loop;
    private final io.grpc.SynchronizationContext context;
    private final io.grpc.NameResolver resolver;

    private ResolverAdapter(io.grpc.NameResolver.Factory factory, URI target, Args args, ClientLoop loop) {
        this.loop = loop;
        this.args = args;
        context = new io.grpc.SynchronizationContext((thread, failure) -> inChannel(() -> {
            throw new IllegalStateException("the name resolver for " + target + " failed", failure);
        }));
        resolver = factory.newNameResolver(
                target,
                io.grpc.NameResolver.Args.newBuilder()
                        .setDefaultPort(args.getDefaultPort())
                        .setProxyDetector(address -> null)
                        .setSynchronizationContext(context)
                        .setScheduledExecutorService(args.getScheduledExecutorService())
                        .setOffloadExecutor(args.getOffloadExecutor())
                        .setServiceConfigParser(new ConfigParser())
                        .setChannelLogger(new Log())
                        .build());
    }

    public static Factory of(io.grpc.NameResolver.Factory factory, String scheme, ClientLoop loop) {
        return new Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                ResolverAdapter adapter = new ResolverAdapter(factory, target, args, loop);
                return adapter.resolver == null ? null : adapter;
            }

            @Override
            public String getDefaultScheme() {
                return scheme;
            }
        };
    }

    @Override
    public String getServiceAuthority() {
        return resolver.getServiceAuthority();
    }

    @Override
    public void start(Listener2 listener) {
        context.execute(() -> resolver.start(new io.grpc.NameResolver.Listener2() {
            @Override
            public void onResult(io.grpc.NameResolver.ResolutionResult result) {
                inChannel(() -> listener.onResult2(relocated(result)));
            }

            @Override
            public io.grpc.Status onResult2(io.grpc.NameResolver.ResolutionResult result) {
                // The channel itself asks for a refresh if it cannot use the result.
                onResult(result);
                return io.grpc.Status.OK;
            }

            @Override
            public void onError(io.grpc.Status error) {
                inChannel(() -> listener.onError(CredentialsAdapter.relocated(error)));
            }
        }));
    }

    @Override
    public void refresh() {
        context.execute(resolver::refresh);
    }

    @Override
    public void shutdown() {
        context.execute(resolver::shutdown);
    }

    /** Goes through the event loop, which keeps Netty's thread-local state off the resolver's threads. */
    private void inChannel(Runnable task) {
        loop.later(() -> args.getSynchronizationContext().execute(task));
    }

    private static ResolutionResult relocated(io.grpc.NameResolver.ResolutionResult result) {
        ResolutionResult.Builder copy = ResolutionResult.newBuilder().setAddressesOrError(addresses(result));
        var config = result.getServiceConfig();
        if (config != null) {
            copy.setServiceConfig(
                    config.getError() == null
                            ? (ConfigOrError) config.getConfig()
                            : ConfigOrError.fromError(CredentialsAdapter.relocated(config.getError())));
        }
        return copy.build();
    }

    @SuppressWarnings("deprecation") // The application's gRPC may be too old for getAddressesOrError.
    private static StatusOr<List<EquivalentAddressGroup>> addresses(io.grpc.NameResolver.ResolutionResult result) {
        try {
            return StatusOr.fromValue(
                    result.getAddresses().stream().map(ResolverAdapter::group).toList());
        } catch (IllegalStateException holdsError) {
            return StatusOr.fromStatus(
                    CredentialsAdapter.relocated(result.getAddressesOrError().getStatus()));
        }
    }

    private static EquivalentAddressGroup group(io.grpc.EquivalentAddressGroup group) {
        String authority = group.getAttributes().get(io.grpc.EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE);
        return new EquivalentAddressGroup(
                group.getAddresses(),
                Attributes.newBuilder()
                        .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, authority)
                        .build());
    }

    /** A parsed config is opaque to a resolver, so it can carry the relocated result. */
    private final class ConfigParser extends io.grpc.NameResolver.ServiceConfigParser {
        @Override
        public io.grpc.NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> config) {
            return io.grpc.NameResolver.ConfigOrError.fromConfig(
                    args.getServiceConfigParser().parseServiceConfig(config));
        }
    }

    private final class Log extends io.grpc.ChannelLogger {
        @Override
        public void log(ChannelLogLevel level, String message) {
            log(level, "{0}", message);
        }

        @Override
        public void log(ChannelLogLevel level, String format, Object... values) {
            args.getChannelLogger().log(ChannelLogger.ChannelLogLevel.valueOf(level.name()), format, values);
        }
    }
}
