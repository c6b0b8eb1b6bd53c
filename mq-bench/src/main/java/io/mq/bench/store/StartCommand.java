package io.mq.bench.store;

import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.server.ServerMemory;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures what this version adds to the start of a node that has no object store. */
@Command(
        name = "start",
        description = "Compare the startup time and memory of a node with default settings with another version.",
        sortOptions = false)
public final class StartCommand extends SampledCommand {

    @Option(
            names = "--baseline-jar",
            required = true,
            paramLabel = "JAR",
            description = "The server jar of the other version.")
    private Path baselineJar;

    @Mixin
    private RoundsMixin rounds;

    @Override
    void measure(Path directory, CleanupStack cleanup) throws Exception {
        for (int round = 0; round < rounds.count(); round++) {
            start(
                    "baseline",
                    ServerOptions.in(directory.resolve("baseline-" + round)).withJar(baselineJar),
                    cleanup);
            start("current", ServerOptions.in(directory.resolve("current-" + round)), cleanup);
        }
    }

    private void start(String name, ServerOptions options, CleanupStack cleanup) throws IOException {
        long start = System.nanoTime();
        try (ServerProcess server = cleanup.register(() -> ServerProcess.launch(options.asShipped()))) {
            server.awaitReady();
            add(name + "_start_s", secondsSince(start));
            ServerMemory.of(server, Login.NONE).afterGc().ifPresent(memory -> {
                add(name + "_heap_mib", memory.heapBytes() / MIB);
                add(name + "_resident_mib", memory.rssBytes() / MIB);
            });
        }
    }
}
