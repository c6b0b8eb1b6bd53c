package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.session.Audit;
import io.mq.core.session.Session;
import io.mq.core.session.SessionConfig;
import io.mq.core.session.SessionPlatform;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.SignInProvider;
import io.mq.core.tls.NodeTls;
import io.mq.web.filter.AnonymousAccess;
import io.mq.web.filter.FrontFilter;
import io.mq.web.filter.HttpAuthenticator;
import io.mq.web.forward.HttpForwarderBean;
import io.mq.web.forward.LeaderWait;
import io.mq.web.grizzly.DefaultStatusProbe;
import io.mq.web.grizzly.ExchangeFilter;
import io.mq.web.grizzly.MalformedPathProbe;
import io.mq.web.grizzly.PublishShortcut;
import io.mq.web.grizzly.SendBufferProbe;
import io.mq.web.grizzly.TlsFilter;
import io.mq.web.resource.ReadBarrier;
import io.mq.web.resource.Responder;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.Application;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.glassfish.grizzly.http.HttpCodecFilter;
import org.glassfish.grizzly.http.server.HttpHandler;
import org.glassfish.grizzly.http.server.HttpServer;
import org.glassfish.grizzly.http.server.NetworkListener;
import org.glassfish.grizzly.memory.Buffers;
import org.glassfish.grizzly.memory.HeapBuffer;
import org.glassfish.grizzly.memory.HeapMemoryManager;
import org.glassfish.grizzly.servlet.FilterRegistration;
import org.glassfish.grizzly.servlet.ServletRegistration;
import org.glassfish.grizzly.servlet.WebappContext;
import org.glassfish.grizzly.strategies.WorkerThreadIOStrategy;
import org.glassfish.jersey.inject.hk2.AbstractBinder;
import org.glassfish.jersey.process.internal.RequestScoped;
import org.glassfish.jersey.server.ResourceConfig;
import org.glassfish.jersey.servlet.ServletContainer;

/** Runs the REST API on a real broker and disk, with Grizzly and Jersey as in Payara Micro. */
public final class WebFixture implements AutoCloseable {

    static {
        // As the launcher does.
        System.setProperty(HttpCodecFilter.STRICT_HEADER_VALUE_VALIDATION_RFC_9110, "false");
    }

    private static final String WORKERS = "http-worker";

    /** The parts of a node that the container injects into the REST API. */
    public record Node(Configuration configuration, Broker broker, Sessions sessions, PrometheusRegistry metrics) {}

    final PrometheusRegistry metrics;

    /** Called on a worker thread with the request path, before each response is written. */
    volatile Consumer<String> beforeResponse = path -> {};

    private final NodeTls tls;
    private final Broker broker;
    private final ExchangeFilter exchanges;
    private final LeaderWait leaderWait;

    /** Records each response that JAX-RS handled outside the HTTP worker threads. Must stay empty. */
    private final Set<String> foreignThreads = ConcurrentHashMap.newKeySet();

    private final ExecutorService workers = DeferredCompletion.workers(WORKERS, 4);
    private final HttpServer server = new HttpServer();
    private final NetworkListener listener;
    private volatile CompletableFuture<Boolean> quorum = CompletableFuture.completedFuture(true);

    public WebFixture(Path directory, Leadership leadership) throws IOException {
        this(directory, leadership, "off");
    }

    /** @param signIn the value of {@code mq.access.sign-in} */
    WebFixture(Path directory, Leadership leadership, String signIn) throws IOException {
        this(directory, leadership, Map.of("mq.access.sign-in", signIn));
    }

    WebFixture(Path directory, Leadership leadership, Map<String, String> more) throws IOException {
        this(directory, leadership, more, Runtime.getRuntime().maxMemory());
    }

    WebFixture(Path directory, Leadership leadership, Map<String, String> more, long heapBytes) throws IOException {
        this(open(directory, leadership, more, heapBytes), 0);
    }

    private static Node open(Path directory, Leadership leadership, Map<String, String> more, long heapBytes) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "mq.data-dir", directory.toString(),
                "mq.journal.file-bytes", "4MiB",
                "mq.limits.message-bytes-max", "100000",
                "mq.limits.in-flight-bytes-max", "1MiB",
                "mq.storage.free-bytes-min", "0"));
        settings.putAll(more);
        Configuration configuration =
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        BrokerPlatform real = BrokerPlatform.real(BrokerListener.NONE);
        Broker broker = Broker.open(
                BrokerConfig.from(configuration, heapBytes),
                new BrokerPlatform(
                        real.disk(),
                        real.clock(),
                        real.nanoClock(),
                        real.random(),
                        real.newNodeId(),
                        real.listener(),
                        leadership),
                ignored -> new InMemoryCheckpointStore());
        Sessions sessions = new Sessions(
                broker,
                SessionConfig.from(configuration),
                chain -> false,
                ExternalUsers.NONE,
                Audit.NONE,
                SessionPlatform.real());
        return new Node(configuration, broker, sessions, new PrometheusRegistry());
    }

    /** @param port the loopback port to listen on, or 0 for a free one */
    public WebFixture(Node node, int port) throws IOException {
        this(
                node,
                new HostAndPort("127.0.0.1", port),
                NodeTls.from(node.configuration(), Optional.empty()),
                NodeTls.NONE);
    }

    /** Serves like the launcher's listener: on the configured address, and with TLS if the node has a certificate. */
    public WebFixture(Node node, NodeTls tls) throws IOException {
        this(node, node.configuration().get(NodeSettings.HTTP_ADDR), tls, tls);
        if (tls.server().isPresent()) {
            installTls();
        }
    }

    private WebFixture(Node node, HostAndPort address, NodeTls tls, NodeTls injectedTls) throws IOException {
        listener = new NetworkListener("http", address.host(), address.port());
        Configuration configuration = node.configuration();
        this.tls = tls;
        broker = node.broker();
        metrics = node.metrics();
        AbstractBinder beans = new AbstractBinder() {
            @Override
            @SuppressWarnings("unchecked") // Jersey returns raw bindings.
            protected void configure() {
                bind(broker).to(Broker.class);
                bind(configuration).to(Configuration.class);
                bind(injectedTls).to(NodeTls.class);
                bind(SignInProvider.NONE).to(SignInProvider.class);
                bind(metrics).to(PrometheusRegistry.class);
                bind(LongTimeoutForwarderBean.class).to(HttpForwarderBean.class).in(Singleton.class);
                bind(WebFixture.this).to(WebFixture.class);
                bind(ControlledReadBarrier.class).to(ReadBarrier.class);
                bindFactory(ResponderOfRequest.class).to(Responder.class).in(RequestScoped.class);
                bindFactory(SessionOfRequest.class).to(Session.class).in(RequestScoped.class);
            }
        };
        HttpAuthenticator authenticator = new HttpAuthenticator(node.sessions());
        AnonymousAccess anonymous = new AnonymousAccess(configuration, tls, /* isStockServer= */ false);
        WebappContext context = new WebappContext("mq");
        filter(context, new DeferredCompletion());
        filter(context, new FrontFilter(authenticator, anonymous));
        serve(context, new ApiApplication(), beans);
        serve(context, new MetricsApplication(), beans);
        context.addServlet("openapi", OpenApiPage.class).addMapping(OpenApiPage.PATH);
        context.deploy(server);
        // These settings match those in ApplicationServer.
        server.getServerConfiguration().setAllowPayloadForUndefinedHttpMethods(true);
        listener.setUriEncoding("ISO-8859-1");
        listener.setMaxHttpHeaderSize(1 << 18);
        listener.getTransport().setIOStrategy(WorkerThreadIOStrategy.getInstance());
        listener.getTransport().setWorkerThreadPool(workers);
        // Payara reuses released buffers. Erasing them makes every use after the release fail.
        listener.getTransport().setMemoryManager(new HeapMemoryManager() {
            @Override
            public void release(HeapBuffer buffer) {
                Buffers.fill(buffer.clear(), (byte) 0);
            }
        });
        server.addListener(listener);
        // HttpServerListener installs these probes in production.
        server.getServerConfiguration()
                .getMonitoringConfig()
                .getWebServerConfig()
                .addProbes(new DefaultStatusProbe(), new MalformedPathProbe(), new SendBufferProbe());
        server.start();
        // Use a long timeout, so that requests wait until the test elects a leader.
        leaderWait = new LeaderWait(broker, Duration.ofMinutes(10));
        exchanges = ExchangeFilter.install(
                listener.getTransport(),
                broker.memory(),
                configuration,
                tls,
                authenticator,
                leaderWait,
                new PublishShortcut(broker.router(), authenticator, anonymous));
    }

    /** Uses a long connect timeout, so that a busy machine does not make the leader appear unreachable. */
    static final class LongTimeoutForwarderBean extends HttpForwarderBean {

        @Override
        public Duration connectTimeout() {
            return Duration.ofSeconds(30);
        }
    }

    static final class ControlledReadBarrier extends ReadBarrier {

        @Inject
        private WebFixture fixture;

        @Override
        protected CompletableFuture<Boolean> catchUp() {
            return super.catchUp().thenCompose(isCaughtUp -> fixture.quorum);
        }
    }

    /** Replaces the CDI producer {@code CurrentRequest.session}. */
    private static final class SessionOfRequest implements Supplier<Session> {

        @Inject
        private HttpServletRequest request;

        @Override
        public Session get() {
            return HttpAuthenticator.of(request);
        }
    }

    private static final class ResponderOfRequest implements Supplier<Responder> {

        @Inject
        private HttpServletRequest request;

        @Override
        public Responder get() {
            return FrontFilter.responderOf(request);
        }
    }

    private static void filter(WebappContext context, Filter filter) {
        FilterRegistration registration = context.addFilter(filter.getClass().getSimpleName(), filter);
        registration.setAsyncSupported(true);
        registration.addMappingForUrlPatterns(EnumSet.of(DispatcherType.REQUEST), "/*");
    }

    private void serve(WebappContext context, Application application, AbstractBinder beans) {
        ResourceConfig config = ResourceConfig.forApplication(application)
                .register(beans)
                .register(
                        (ContainerResponseFilter) (request, response) -> {
                            beforeResponse.accept(request.getUriInfo().getPath());
                            if (!Thread.currentThread().getName().startsWith(WORKERS)) {
                                foreignThreads.add(request.getUriInfo().getPath() + " on "
                                        + Thread.currentThread().getName());
                            }
                        },
                        ContainerResponseFilter.class);
        String path =
                application.getClass().getAnnotation(ApplicationPath.class).value();
        ServletRegistration servlet = context.addServlet(path, new ServletContainer(config));
        servlet.setAsyncSupported(true);
        servlet.addMapping(path + "/*");
    }

    /** Starts another node that treats this node as the leader. */
    public WebFixture follower(Path directory) throws IOException {
        KnownLeadership leadership = new KnownLeadership();
        leadership.update(
                false,
                Optional.of(new NodeAddresses("n1", "", "127.0.0.1:" + address().getPort())));
        return new WebFixture(directory, leadership);
    }

    /** Makes consistent reads wait for the returned future. Completing it with false simulates their timeout. */
    CompletableFuture<Boolean> loseQuorum() {
        quorum = new CompletableFuture<>();
        return quorum;
    }

    /** Adds a page that the container would serve. */
    public void addPage(String path, HttpHandler page) {
        server.getServerConfiguration().addHttpHandler(page, path);
    }

    void installTls() {
        TlsFilter.install(listener.getTransport(), tls.server().orElseThrow());
    }

    /** Lets the next request miss the exchange filter, as on an HTTP/2 connection that was opened during the boot. */
    void bypassExchangeFilterOnce() {
        exchanges.close();
        listener.getHttpServerFilter().getMonitoringConfig().addProbes(exchanges.adoptingOlderConnections());
    }

    public LeaderWait leaderWait() {
        return leaderWait;
    }

    public Broker broker() {
        return broker;
    }

    /** Advances the timeouts of slow clients by ten seconds. */
    void passTenSeconds() {
        for (int tick = 0; tick < 40; tick++) {
            exchanges.check();
        }
    }

    @SuppressWarnings("AddressSelection") // The listener is bound to exactly this address.
    public InetSocketAddress address() {
        return new InetSocketAddress(listener.getHost(), listener.getPort());
    }

    /** Stops the HTTP server, and leaves the broker open. */
    public void stopServing() {
        exchanges.close();
        server.shutdownNow();
        workers.shutdown();
    }

    @Override
    public void close() throws IOException {
        stopServing();
        broker.close();
        assertThat(foreignThreads).isEmpty();
    }
}
