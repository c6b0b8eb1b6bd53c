package io.mq.client;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.mq.client.internal.connection.AddressOrder;
import io.mq.client.internal.connection.ServerAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * A gRPC name resolver for targets of the form {@code mq:///host:port,host:port}. The servers are tried in the listed
 * order. The client passes this provider to its own channels, and does not register it with gRPC.
 */
public final class AddressListResolverProvider extends NameResolverProvider {

    static final String SCHEME = "mq";

    /**
     * The priority of this resolver. gRPC gives targets without a scheme to the resolver with the highest priority.
     * That must remain the DNS resolver, which has priority 5.
     */
    private static final int PRIORITY = 4;

    private final AddressOrder order;

    public AddressListResolverProvider() {
        this(new AddressOrder());
    }

    AddressListResolverProvider(AddressOrder order) {
        this.order = order;
    }

    /** Returns the gRPC target string for these servers. */
    static String target(List<ServerAddress> addresses) {
        String path = addresses.stream().map(ServerAddress::toString).collect(Collectors.joining(",", "/", ""));
        try {
            // The multi-argument URI constructor escapes the brackets around IPv6 addresses.
            return new URI(SCHEME, "", path, null).toString();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("cannot build a URI from these addresses: " + addresses, e);
        }
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
        return Set.of(InetSocketAddress.class);
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!SCHEME.equals(target.getScheme())) {
            return null;
        }
        String path = target.getPath();
        List<ServerAddress> addresses = Arrays.stream(
                        path.substring(path.indexOf('/') + 1).split(","))
                .map(ServerAddress::parse)
                .toList();
        return new AddressListResolver(addresses, order, args.getOffloadExecutor(), args.getSynchronizationContext());
    }

    /** Resolves the host names again each time gRPC asks for a refresh before connecting. */
    private static final class AddressListResolver extends NameResolver {

        private final List<ServerAddress> addresses;
        private final AddressOrder order;
        private final Executor offload;
        private final Executor callbacks;
        private Listener2 listener;

        AddressListResolver(List<ServerAddress> addresses, AddressOrder order, Executor offload, Executor callbacks) {
            this.addresses = addresses;
            this.order = order;
            this.offload = offload == null ? Runnable::run : offload;
            this.callbacks = callbacks;
        }

        @Override
        public String getServiceAuthority() {
            return addresses.get(0).toString();
        }

        @Override
        public void start(Listener2 newListener) {
            listener = newListener;
            refresh();
        }

        @Override
        public void refresh() {
            offload.execute(this::lookUp);
        }

        @SuppressWarnings("deprecation") // The application's gRPC may be too old for setAddressesOrError.
        private void lookUp() {
            List<EquivalentAddressGroup> groups = new ArrayList<>();
            UnknownHostException unknown = null;
            for (ServerAddress address : order.of(addresses)) {
                // Set each server's gRPC authority, the name that TLS checks the certificate against, to the server's
                // own address. By default, gRPC would use the first server's name for all of them.
                Attributes authority = Attributes.newBuilder()
                        .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, address.toString())
                        .build();
                try {
                    for (InetAddress host : InetAddress.getAllByName(address.host())) {
                        groups.add(new EquivalentAddressGroup(new InetSocketAddress(host, address.port()), authority));
                    }
                } catch (UnknownHostException e) {
                    unknown = e;
                }
            }
            if (groups.isEmpty()) {
                Status failure = Status.UNAVAILABLE
                        .withDescription("none of these hosts can be resolved: " + addresses)
                        .withCause(unknown);
                callbacks.execute(() -> listener.onError(failure));
            } else {
                callbacks.execute(() -> listener.onResult(
                        ResolutionResult.newBuilder().setAddresses(groups).build()));
            }
        }

        @Override
        public void shutdown() {}
    }
}
