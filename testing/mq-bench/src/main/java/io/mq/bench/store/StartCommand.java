package io.mq.bench.store;

import io.mq.bench.compare.Rounds;
import io.mq.bench.option.OtherBuildMixin;
import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.server.ServerMemory;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the start of a node that has no object store. */
@Command(
        name = "start",
        description = {
            "Measure the startup time and memory of a node with default settings.",
            "With --jar, also measures that build as a baseline."
        },
        sortOptions = false)
public final class StartCommand extends SampledCommand {

    @Mixin
    private OtherBuildMixin otherBuild;

    @Option(
            names = "--payara-jar",
            paramLabel = "JAR",
            description = "A Payara Micro to compare with, which deploys one servlet.")
    private Path payaraJar;

    @Mixin
    private RoundsMixin rounds;

    @Override
    void measure(Path directory, CleanupStack cleanup) throws Exception {
        Optional<Path> baselineJar = otherBuild.jar();
        List<String> sides = new ArrayList<>();
        if (payaraJar != null) {
            sides.add("payara");
        }
        if (baselineJar.isPresent()) {
            sides.add("baseline");
        }
        sides.add("current");
        Rounds.inOrder(rounds.count(), sides).run((round, side) -> {
            Path home = directory.resolve(side + "-" + round);
            switch (side) {
                case "payara" -> startPayara(home, cleanup);
                case "baseline" -> start(side, ServerOptions.in(home).withJar(baselineJar.orElseThrow()), cleanup);
                default -> start(side, ServerOptions.in(home), cleanup);
            }
        });
    }

    private void startPayara(Path directory, CleanupStack cleanup) throws IOException {
        try (BarePayara payara = cleanup.register(() -> BarePayara.launch(payaraJar, directory))) {
            long start = System.nanoTime();
            payara.awaitDeployment();
            add("payara_start_s", secondsSince(start));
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
