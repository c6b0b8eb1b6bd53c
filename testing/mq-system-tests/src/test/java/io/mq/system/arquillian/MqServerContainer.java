package io.mq.system.arquillian;

import io.mq.system.Archives;
import io.mq.system.containers.StockServer;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jboss.arquillian.container.spi.client.container.ContainerConfiguration;
import org.jboss.arquillian.container.spi.client.container.DeployableContainer;
import org.jboss.arquillian.container.spi.client.container.DeploymentException;
import org.jboss.arquillian.container.spi.client.container.LifecycleException;
import org.jboss.arquillian.container.spi.client.protocol.ProtocolDescription;
import org.jboss.arquillian.container.spi.client.protocol.metadata.HTTPContext;
import org.jboss.arquillian.container.spi.client.protocol.metadata.ProtocolMetaData;
import org.jboss.arquillian.container.spi.client.protocol.metadata.Servlet;
import org.jboss.shrinkwrap.api.Archive;
import org.jboss.shrinkwrap.descriptor.api.Descriptor;

/**
 * An Arquillian container that runs each deployed archive in a separate {@code mq-server.jar} process, unless a test
 * has routed it to a stock server. One class does both, because Arquillian allows only one container adapter on the
 * class path.
 */
public final class MqServerContainer implements DeployableContainer<MqServerContainer.Configuration> {

    private static final String TEST_RUNNER = "ArquillianServletRunnerEE9";

    /** The server that runs the current test's archive. Tests that run as clients get its addresses from here. */
    private static volatile ServerProcess current;

    private static volatile ServerOptions options;

    /** The stock servers, by the name of their archive without its extension. */
    private static final Map<String, StockServer> STOCK_SERVERS = new ConcurrentHashMap<>();

    private Path directory;

    /** There is nothing to configure. */
    public static final class Configuration implements ContainerConfiguration {

        @Override
        public void validate() {}
    }

    /** Returns the server in which the current test's archive is deployed. */
    public static ServerProcess server() {
        return current;
    }

    /** Sends deployments of {@code NAME.ear} or {@code NAME.war} to a running stock server. */
    public static void route(String name, StockServer server) {
        STOCK_SERVERS.put(name, server);
    }

    private static Optional<StockServer> findStockServer(Archive<?> archive) {
        return Optional.ofNullable(STOCK_SERVERS.get(archive.getName().replaceFirst("\\.[ew]ar$", "")));
    }

    /** Kills the server with SIGKILL, and restarts it with the same archive and data. Its ports change. */
    static void killAndRestart() throws IOException {
        current.kill();
        current = ServerProcess.start(options);
    }

    @Override
    public Class<Configuration> getConfigurationClass() {
        return Configuration.class;
    }

    @Override
    public void setup(Configuration configuration) {}

    @Override
    public void start() throws LifecycleException {
        try {
            directory = Files.createTempDirectory(Path.of("target"), "arquillian");
        } catch (IOException e) {
            throw new LifecycleException("no directory for the server", e);
        }
    }

    @Override
    public void stop() {}

    @Override
    public ProtocolDescription getDefaultProtocol() {
        return new ProtocolDescription("Servlet 6.0");
    }

    @Override
    public ProtocolMetaData deploy(Archive<?> archive) throws DeploymentException {
        Optional<StockServer> stock = findStockServer(archive);
        if (stock.isEmpty()) {
            return launch(archive);
        }
        try {
            stock.get().deploy(archive);
            return new ProtocolMetaData();
        } catch (IOException e) {
            throw new DeploymentException(e.getMessage(), e);
        }
    }

    private ProtocolMetaData launch(Archive<?> archive) throws DeploymentException {
        Path ear = directory.resolve(archive.getName());
        options = ServerOptions.in(directory)
                .with("mq.access.sign-in", "optional")
                .with("io.mq.server.ear", ear.toAbsolutePath().toString());
        try {
            Archives.write(archive, ear);
            current = ServerProcess.start(options);
        } catch (IOException e) {
            throw new DeploymentException("the server did not start", e);
        }
        URI http = URI.create(current.httpUrl());
        HTTPContext context = new HTTPContext(http.getHost(), http.getPort());
        context.add(new Servlet(TEST_RUNNER, "/"));
        return new ProtocolMetaData().addContext(context);
    }

    @Override
    public void undeploy(Archive<?> archive) throws DeploymentException {
        Optional<StockServer> stock = findStockServer(archive);
        if (stock.isEmpty()) {
            current.close();
            return;
        }
        try {
            stock.get().undeploy();
        } catch (IOException e) {
            throw new DeploymentException(e.getMessage(), e);
        }
    }

    @Override
    @SuppressWarnings("deprecation") // DeployableContainer still declares this method.
    public void deploy(Descriptor descriptor) {
        throw new UnsupportedOperationException("descriptors are not deployed on their own");
    }

    @Override
    @SuppressWarnings("deprecation") // DeployableContainer still declares this method.
    public void undeploy(Descriptor descriptor) {
        throw new UnsupportedOperationException("descriptors are not deployed on their own");
    }
}
