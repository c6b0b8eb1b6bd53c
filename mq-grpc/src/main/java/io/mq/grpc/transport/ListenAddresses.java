package io.mq.grpc.transport;

import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/** Derives the gRPC listen addresses from the configuration. */
public final class ListenAddresses {

    private static final String LOOPBACK_IPV4 = "127.0.0.1";

    private ListenAddresses() {}

    /**
     * Returns the configured address if there is one. Otherwise returns the default IPv6 and IPv4 loopback addresses,
     * omitting any that this host lacks. Both are used because a client may resolve {@code localhost} to either.
     */
    public static List<InetSocketAddress> of(Configuration configuration) {
        // Payara Micro prefers IPv4 only after the JDK has found IPv6, so the JDK lists addresses that Netty refuses.
        return of(configuration, NetUtil.isIpV4StackPreferred());
    }

    static List<InetSocketAddress> of(Configuration configuration, boolean isIpv4Only) {
        HostAndPort address = configuration.get(NodeSettings.ADDR);
        if (configuration.isGiven(NodeSettings.ADDR)) {
            return List.of(address.toSocketAddress());
        }
        List<InetSocketAddress> present = Stream.of(address, new HostAndPort(LOOPBACK_IPV4, address.port()))
                .filter(candidate -> hostHas(candidate.host()))
                .map(HostAndPort::toSocketAddress)
                .filter(candidate -> !isIpv4Only || candidate.getAddress() instanceof Inet4Address)
                .toList();
        return present.isEmpty() ? List.of(address.toSocketAddress()) : present;
    }

    private static boolean hostHas(String host) {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null;
        } catch (UnknownHostException | SocketException e) {
            return false;
        }
    }
}
