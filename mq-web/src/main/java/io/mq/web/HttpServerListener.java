package io.mq.web;

import io.mq.core.broker.Broker;
import io.mq.core.broker.Router;
import io.mq.core.broker.ShutdownStarted;
import io.mq.core.config.Configuration;
import io.mq.core.error.StartupReport;
import io.mq.core.tls.NodeTls;
import io.mq.web.filter.DispatchFilter;
import io.mq.web.filter.HttpAuthenticator;
import io.mq.web.forward.LeaderWait;
import io.mq.web.forward.RestOperations;
import io.mq.web.grizzly.GrizzlyChannel;
import io.mq.web.grizzly.ListenerHooks;
import io.mq.web.transport.ClientChannel;
import io.mq.web.transport.ServletTransport;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterRegistration;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.annotation.WebListener;
import java.util.EnumSet;

/** Connects mq to the HTTP server: through {@link ListenerHooks} in the launcher, and through the Servlet API elsewhere. */
@WebListener
public class HttpServerListener implements ServletContextListener {

    @Inject
    private NodeTls tls;

    @Inject
    private Broker broker;

    @Inject
    private Configuration configuration;

    @Inject
    private HttpAuthenticator authenticator;

    @Inject
    private Instance<RequestContextController> requestScopes;

    @Inject
    private Event<ShutdownStarted> shutdown;

    private Runnable disconnect = () -> {};

    @Override
    public void contextInitialized(ServletContextEvent event) {
        RestOperations.requireAll(new ApiApplication().getClasses());
        LeaderWait leaderWait = new LeaderWait(broker, Router.LEADER_WAIT);
        if (StartupReport.hasLauncher()) {
            ListenerHooks hooks = new ListenerHooks(
                    broker.memory(),
                    configuration,
                    tls,
                    authenticator,
                    leaderWait,
                    broker.router(),
                    () -> shutdown.fire(new ShutdownStarted()));
            disconnect = hooks::remove;
            return;
        }
        // A method reference would load GrizzlyChannel here, which fails on a server without Grizzly.
        ClientChannel.Finder channels = request -> GrizzlyChannel.behind(request);
        ServletTransport transport = new ServletTransport(broker.memory(), configuration, channels);
        disconnect = transport::close;
        FilterRegistration.Dynamic filter = event.getServletContext()
                .addFilter("dispatch", new DispatchFilter(transport, authenticator, leaderWait, requestScopes));
        filter.setAsyncSupported(true);
        filter.addMappingForUrlPatterns(
                EnumSet.of(DispatcherType.REQUEST, DispatcherType.ASYNC), /* isMatchAfter= */ false, "/*");
        StartupReport.started("web", "true");
    }

    @Override
    public void contextDestroyed(ServletContextEvent event) {
        disconnect.run();
    }
}
