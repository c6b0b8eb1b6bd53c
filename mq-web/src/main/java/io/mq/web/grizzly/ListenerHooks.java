package io.mq.web.grizzly;

import io.mq.core.broker.Router;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.tls.NodeTls;
import io.mq.core.tls.ServerTls;
import io.mq.web.filter.HttpAuthenticator;
import io.mq.web.forward.LeaderWait;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.management.JMException;
import javax.management.ObjectName;
import org.glassfish.grizzly.Transport;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.http.server.HttpServerProbe;
import org.glassfish.grizzly.nio.transport.TCPNIOTransport;

/**
 * Installs mq's filters and probes in the launcher's HTTP listener for the lifetime of the application, and rejects new
 * requests during shutdown.
 */
public final class ListenerHooks implements HttpMXBean {

    /** The JMX name of this bean. Must match the name under which the launcher looks the bean up. */
    private static final String NAME = "io.mq:type=Http";

    /** The names of Payara's internal classes. They are unavailable at compile time, so they are used by reflection. */
    private static final String SERVICES = "org.glassfish.internal.api.Globals";

    private static final String CONFIG = "org.glassfish.grizzly.config.dom.NetworkConfig";
    private static final String HTTP = "com.sun.enterprise.v3.services.impl.GrizzlyService";

    private final PublishShortcut shortcut;
    private final ExchangeFilter exchanges;
    private final HttpServerProbe[] probes;
    private final Duration shutdownGrace;
    private final Runnable announceShutdown;

    public ListenerHooks(
            MemoryBudget memory,
            Configuration configuration,
            NodeTls tls,
            HttpAuthenticator authenticator,
            LeaderWait leaderWait,
            Router router,
            Runnable announceShutdown) {
        this.announceShutdown = announceShutdown;
        shutdownGrace = configuration.get(NodeSettings.SHUTDOWN_GRACE);
        shortcut = new PublishShortcut(router, authenticator);
        exchanges = ExchangeFilter.install(
                (Transport) invokeOnListener("getTransport"),
                memory,
                configuration,
                tls,
                authenticator,
                leaderWait,
                shortcut);
        probes = new HttpServerProbe[] {
            new MalformedPathProbe(),
            new IgnoredUpgradeProbe(),
            new SendBufferProbe(),
            exchanges.adoptingOlderConnections()
        };
        filters().forEach(filter -> filter.getMonitoringConfig().addProbes(probes));
        tls.server().ifPresent(ListenerHooks::secure);
        try {
            ManagementFactory.getPlatformMBeanServer().registerMBean(this, new ObjectName(NAME));
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    public void remove() {
        filters().forEach(filter -> filter.getMonitoringConfig().removeProbes(probes));
        exchanges.close();
        try {
            ManagementFactory.getPlatformMBeanServer().unregisterMBean(new ObjectName(NAME));
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void closing() {
        shortcut.close();
        ShutdownHttpHandler handler = new ShutdownHttpHandler();
        filters().forEach(filter -> filter.setHttpHandler(handler));
        CompletableFuture<Void> drained = exchanges.drain(shutdownGrace);
        // This stops the gRPC server and drains the broker, which also ends the long polls.
        announceShutdown.run();
        drained.join();
    }

    /**
     * Enables TLS. The TLS filter is never removed, because the HTTP listener outlives the application and must not
     * fall back to plaintext.
     */
    private static void secure(ServerTls server) {
        TlsFilter.install((TCPNIOTransport) invokeOnListener("getTransport"), server);
    }

    private static List<HttpServerFilter> filters() {
        Collection<?> filters = (Collection<?>) invokeOnListener("getFilters", HttpServerFilter.class);
        return filters.stream().map(HttpServerFilter.class::cast).toList();
    }

    private static Object invokeOnListener(String method, Object... arguments) {
        try {
            Object listener = call(service(CONFIG), "getNetworkListener", "http-listener");
            Object proxy = call(service(HTTP), "lookupNetworkProxy", listener);
            return call(call(proxy, "getUnderlyingListener"), method, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("mq does not support this version of Payara", e);
        }
    }

    private static Object service(String type) throws ReflectiveOperationException {
        ClassLoader server = HttpServerFilter.class.getClassLoader();
        return server.loadClass(SERVICES).getMethod("get", Class.class).invoke(null, server.loadClass(type));
    }

    private static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Method method = Arrays.stream(target.getClass().getMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(name));
        return method.invoke(target, arguments);
    }
}
