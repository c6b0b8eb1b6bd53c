package io.mq.system.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The default domain of Payara Server, operated with asadmin. */
final class PayaraServer extends StockServer {

    private static final Pattern PORT = Pattern.compile("(?<= port=\"|JMS_PROVIDER_PORT\" value=\")\\d+");

    private static final String HAZELCAST = "<hazelcast-config-specific-configuration";

    private final int adminPort = Ports.free();

    private Process deployment;

    PayaraServer(Path directory) {
        super(directory);
    }

    @Override
    List<String> install(Path postBootCommands) throws IOException {
        try (ZipFile zip = new ZipFile(DISTRIBUTIONS.resolve("payara.zip").toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? file : file.getParent());
                if (!entry.isDirectory()) {
                    Files.copy(zip.getInputStream(entry), file);
                }
            }
        }
        Path domain = directory.resolve("payara7/glassfish/domains/domain1/config/domain.xml");
        Files.writeString(domain, isolated(Files.readString(domain)));
        return asadmin("start-domain", "--verbose", "--postbootcommandfile", postBootCommands.toString());
    }

    /** Moves all listeners to free ports on loopback, and turns off everything that contacts other hosts. */
    private String isolated(String domain) {
        assertThat(domain).contains(HAZELCAST);
        Map<String, Integer> known = Map.of("8080", httpPort, "4848", adminPort);
        return PORT.matcher(domain)
                .replaceAll(
                        port -> known.getOrDefault(port.group(), Ports.free()).toString())
                .replace("0.0.0.0", "127.0.0.1")
                .replace("<network-listener port", "<network-listener address=\"127.0.0.1\" port")
                .replaceFirst(
                        HAZELCAST,
                        "<phone-home-runtime-configuration enabled=\"false\"/><jms-service type=\"DISABLED\"/>$0 enabled=\"false\"")
                .replace("-Xmx512m", String.join("</jvm-options><jvm-options>", JVM_OPTIONS));
    }

    @Override
    void deploy(String name, Path archive) throws IOException {
        // The manual turns implicit CDI off for the adapter.
        deployment = java(asadmin(
                "deploy",
                "--name=" + name,
                "--properties=implicitCdiEnabled=" + !name.equals("mq-ra"),
                archive.toString()));
    }

    @Override
    void awaitDeployment() throws IOException {
        awaitSuccess(deployment);
    }

    @Override
    void undeploy(String name) throws IOException {
        awaitSuccess(java(asadmin("undeploy", name)));
    }

    private void awaitSuccess(Process asadmin) throws IOException {
        try {
            await().until(() -> !asadmin.isAlive());
        } finally {
            asadmin.destroyForcibly();
        }
        if (asadmin.exitValue() != 0) {
            throw new IOException("asadmin has failed; see " + log());
        }
    }

    private List<String> asadmin(String... command) {
        Stream<String> program = Stream.of(
                "-XX:+UseSerialGC",
                "-Duser.home=" + directory,
                "-jar",
                "payara7/glassfish/lib/client/appserver-cli.jar",
                "--host=127.0.0.1",
                "--port=" + adminPort);
        return Stream.of(ServerOptions.QUICK_START.stream(), program, Stream.of(command))
                .flatMap(words -> words)
                .toList();
    }
}
