package io.mq.web.grizzly;

import io.mq.core.broker.Router;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.tls.NodeTls;
import io.mq.core.tls.ServerTls;
import io.mq.web.filter.AnonymousAccess;
import io.mq.web.filter.HttpAuthenticator;
import io.mq.web.forward.LeaderWait;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.management.JMException;
import javax.management.ObjectName;
import org.glassfish.grizzly.http.server.HttpServerProbe;

/**
 * Installs mq's filters and probes in the launcher's HTTP listener for the lifetime of the application, and rejects new
 * requests during shutdown.
 */
public final class ListenerHooks implements HttpMXBean {

    /** The JMX name of this bean. Must match the name under which the launcher looks the bean up. */
    private static final String NAME = "io.mq:type=Http";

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
        shortcut = new PublishShortcut(router, authenticator, new AnonymousAccess(configuration, tls));
        exchanges = ExchangeFilter.install(
                PayaraListener.transport(), memory, configuration, tls, authenticator, leaderWait, shortcut);
        probes = new HttpServerProbe[] {
            new DefaultStatusProbe(),
            new MalformedPathProbe(),
            new SendBufferProbe(),
            exchanges.adoptingOlderConnections()
        };
        PayaraListener.filters().forEach(filter -> filter.getMonitoringConfig().addProbes(probes));
        tls.server().ifPresent(ListenerHooks::secure);
        try {
            ManagementFactory.getPlatformMBeanServer().registerMBean(this, new ObjectName(NAME));
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    public void remove() {
        PayaraListener.filters().forEach(filter -> filter.getMonitoringConfig().removeProbes(probes));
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
        PayaraListener.filters().forEach(filter -> filter.setHttpHandler(handler));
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
        TlsFilter.install(PayaraListener.transport(), server);
    }
}
