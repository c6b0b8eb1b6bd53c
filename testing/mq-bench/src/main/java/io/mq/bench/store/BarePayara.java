package io.mq.bench.store;

import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A stock Payara Micro with a one-servlet WAR, as the reference for a node's startup time. */
record BarePayara(Process process) implements Closeable {

    private static final String WEB_XML = """
            <web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0"
                     xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
                     xsi:schemaLocation="https://jakarta.ee/xml/ns/jakartaee https://jakarta.ee/xml/ns/jakartaee/web-app_6_0.xsd">
              <servlet>
                <servlet-name>one</servlet-name>
                <servlet-class>org.apache.catalina.servlets.DefaultServlet</servlet-class>
                <load-on-startup>1</load-on-startup>
              </servlet>
            </web-app>
            """;

    private static final String ON_LOOPBACK = "set configs.config.server-config.network-config.network-listeners"
            + ".network-listener.http-listener.address=127.0.0.1";

    /** Launches the server with a node's JVM options, and without clustering. */
    static BarePayara launch(Path jar, Path directory) throws IOException {
        Files.writeString(Files.createDirectories(directory).resolve("pre-boot.txt"), ON_LOOPBACK);
        try (FileSystem war = FileSystems.newFileSystem(directory.resolve("one.war"), Map.of("create", "true"))) {
            Files.writeString(Files.createDirectory(war.getPath("WEB-INF")).resolve("web.xml"), WEB_XML);
        }
        String arguments =
                "--nohazelcast --disablephonehome --prebootcommandfile pre-boot.txt --deploy one.war --port ";
        ServerOptions options = ServerOptions.in(directory)
                .asShipped()
                .withJar(jar)
                .with("java.io.tmpdir", directory.toString())
                .withArguments((arguments + Ports.free()).split(" "));
        return new BarePayara(new ProcessBuilder(options.command())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start());
    }

    void awaitDeployment() throws IOException {
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        StringBuilder log = new StringBuilder();
        for (String line = output.readLine(); line != null && !line.contains(" ready in "); line = output.readLine()) {
            log.append(line).append('\n');
        }
        if (log.indexOf("was successfully deployed") < 0) {
            throw new IOException("Payara Micro did not deploy the WAR; check --payara-jar:\n" + log);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
