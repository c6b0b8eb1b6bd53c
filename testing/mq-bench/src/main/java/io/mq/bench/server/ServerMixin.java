package io.mq.bench.server;

import io.mq.bench.process.CleanupStack;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.SecuredDirectory;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select the server to benchmark: either a running server, or a new one with default settings. */
public final class ServerMixin {

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            description = "The gRPC address of a running server. Default: start a temporary server with default"
                    + " settings.")
    private String address;

    @Option(
            names = "--secure",
            description = "Enable TLS and authentication on the temporary server, as 'mq secure' does.")
    private boolean isSecured;

    @Mixin
    private LoginOptions login;

    @Mixin
    private FsyncDelay fsyncDelay;

    /**
     * The server under test.
     *
     * @param started the server's process, if the benchmark started it
     */
    public record Target(Endpoint endpoint, Optional<ServerProcess> started) {

        /** Returns the peak resident memory and the heap use with garbage, as far as they are known. */
        public Map<String, Object> memoryStatistics() {
            Map<String, Object> results = new LinkedHashMap<>();
            started.ifPresent(server -> {
                ResidentMemory.of(server.pid()).peakBytes().ifPresent(bytes -> results.put("rss_peak_bytes", bytes));
                heapUsedBytes(server).ifPresent(bytes -> results.put("heap_used_bytes", (long) bytes));
            });
            return results;
        }

        private OptionalDouble heapUsedBytes(ServerProcess server) {
            try {
                return MetricsPage.read(server.httpUrl(), endpoint.login())
                        .sum("jvm_memory_used_bytes", "area=\"heap\"");
            } catch (IOException e) {
                // Omit this value instead of failing the whole benchmark.
                return OptionalDouble.empty();
            }
        }
    }

    public Target open(CleanupStack cleanup) throws IOException {
        Login given = login.login();
        if (address == null) {
            if (!given.equals(Login.NONE)) {
                throw new IOException(
                        "--ca, --user and --token-file apply only to a running server; specify it with --server");
            }
            if (fsyncDelay.isSet()) {
                System.err.println("The server runs with " + fsyncDelay.description() + ".");
            }
            return start(cleanup);
        }
        if (fsyncDelay.isSet()) {
            throw new IOException("--fsync-delay applies only to a server that the benchmark starts; omit --server");
        }
        if (isSecured) {
            throw new IOException("--secure applies only to a server that the benchmark starts; omit --server, or use"
                    + " --ca instead");
        }
        ServerAddress.requireListening(address);
        return new Target(new Endpoint(address, given), Optional.empty());
    }

    private Target start(CleanupStack cleanup) throws IOException {
        ServerOptions options = Servers.shipped(cleanup.temporaryDirectory(), Optional.empty());
        Login created = isSecured ? SecuredDirectory.secure(options) : Login.NONE;
        ServerProcess server = Servers.start(options.launchedBy(fsyncDelay.launcher()), cleanup);
        return new Target(new Endpoint(server.grpcAddress(), created), Optional.of(server));
    }
}
