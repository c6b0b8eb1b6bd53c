package io.mq.bench.security;

import io.mq.bench.compare.Median;
import io.mq.bench.compare.Rounds;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.Directories;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.SecuredDirectory;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures a secured node's startup time, memory, TLS handshake rate and certificate reload time. */
@Command(
        name = "secured-start",
        description = "Compare the startup time and memory of a secured and an unsecured node, and measure"
                + " the TLS handshake rate and certificate reload time.",
        sortOptions = false)
public final class SecuredStartCommand implements Callable<Integer> {

    private static final int HANDSHAKE_SECONDS = 8;
    private static final int RENEWALS = 3;
    private static final Duration RENEWAL_MAX = Duration.ofSeconds(30);

    @Option(
            names = "--rounds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "3",
            description = "Number of starts per node. The median is reported. Default: 3.")
    private int rounds;

    @Mixin
    private OutputMixin output;

    private final Map<String, List<Double>> samples = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("mq-bench");
        try {
            measure(directory);
        } finally {
            Directories.delete(directory);
        }
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "secured-start");
        samples.forEach((name, values) -> results.put(name, Median.of(values)));
        output.print(results, System.out);
        return 0;
    }

    private void measure(Path directory) throws IOException, InterruptedException {
        ServerOptions open = ServerOptions.in(directory.resolve("open")).asShipped();
        ServerOptions secured = ServerOptions.in(directory.resolve("secured")).asShipped();
        Login login = SecuredDirectory.secure(secured);
        Rounds.inOrder(rounds, List.of("open", "secured")).run((round, side) -> {
            boolean isSecured = side.equals("secured");
            try (ServerProcess server = start(side, isSecured ? secured : open)) {
                if (isSecured && round == rounds) {
                    Handshakes handshakes = new Handshakes(login, server.grpcAddress());
                    add("handshakes_per_s_cold", handshakes.perSecond(HANDSHAKE_SECONDS));
                    add("handshakes_per_s", handshakes.perSecond(HANDSHAKE_SECONDS));
                    for (int i = 0; i < RENEWALS; i++) {
                        add("new_certificate_ms", (double)
                                renew(secured, handshakes).toMillis());
                    }
                }
            }
        });
    }

    private ServerProcess start(String name, ServerOptions options) throws IOException {
        long begin = System.nanoTime();
        ServerProcess server = ServerProcess.start(options);
        add(name + "_start_ms", (System.nanoTime() - begin) / 1e6);
        add(name + "_resident_mib", (double) server.residentMegabytes());
        return server;
    }

    /**
     * Renews the certificate and returns the time from the file change until the server presents the new certificate.
     */
    private static Duration renew(ServerOptions options, Handshakes handshakes) throws IOException {
        Certificate before = handshakes.next();
        SecuredDirectory.secure(options, "--renew");
        Instant changed = Files.getLastModifiedTime(options.dataDirectory().resolve("security/server.pem"))
                .toInstant();
        while (handshakes.next().equals(before)) {
            if (Instant.now().isAfter(changed.plus(RENEWAL_MAX))) {
                throw new IOException(
                        "the node still presents its old certificate after %d s".formatted(RENEWAL_MAX.toSeconds()));
            }
        }
        return Duration.between(changed, Instant.now());
    }

    private void add(String name, double value) {
        samples.computeIfAbsent(name, first -> new ArrayList<>()).add(value);
    }
}
