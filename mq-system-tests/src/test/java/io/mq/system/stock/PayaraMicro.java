package io.mq.system.stock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Payara Micro has no admin port, so this class deploys through its autodeploy directory. */
final class PayaraMicro extends StockServer {

    private final String jar;

    PayaraMicro(Path directory, Path jdk, int version) {
        super(directory, jdk);
        this.jar = "payara-micro-%d.jar".formatted(version);
    }

    @Override
    List<String> install(Path postBootCommands) throws IOException {
        Files.createDirectories(autodeploy(""));
        Path preBootCommands = Files.writeString(directory.resolve("pre-boot.txt"), """
                set configs.config.server-config.network-config.network-listeners.network-listener.http-listener.address=127.0.0.1
                set configs.config.server-config.admin-service.das-config.autodeploy-polling-interval-in-seconds=1
                """);
        List<String> arguments = new ArrayList<>(JVM_OPTIONS);
        arguments.addAll(List.of(
                "-Djava.io.tmpdir=" + directory,
                "-jar",
                DISTRIBUTIONS.resolve(jar).toString()));
        arguments.addAll(List.of("--nohazelcast", "--disablephonehome", "--port", Integer.toString(httpPort)));
        arguments.addAll(List.of("--rootdir", directory.resolve("root").toString()));
        arguments.addAll(List.of("--prebootcommandfile", preBootCommands.toString()));
        arguments.addAll(List.of("--postbootcommandfile", postBootCommands.toString()));
        return arguments;
    }

    @Override
    void deploy(Path archive) throws IOException {
        // A link appears at once, whereas Payara could see half of a copy.
        Files.createLink(autodeploy("mq.war"), archive);
    }

    @Override
    void awaitDeployment() throws IOException {
        awaitMarker("deploy");
    }

    @Override
    public void undeploy() throws IOException {
        Files.delete(autodeploy("mq.war"));
        awaitMarker("undeploy");
    }

    private void awaitMarker(String action) throws IOException {
        Path done = autodeploy("mq.war_" + action + "ed");
        Path failed = autodeploy("mq.war_" + action + "Failed");
        await().until(() -> Files.exists(done) || Files.exists(failed));
        if (Files.exists(failed)) {
            throw new IOException("cannot %s mq.war; see %s".formatted(action, log()));
        }
    }

    private Path autodeploy(String name) {
        return directory.resolve("root/autodeploy").resolve(name);
    }
}
