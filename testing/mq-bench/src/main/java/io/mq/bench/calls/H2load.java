package io.mq.bench.calls;

import io.mq.testkit.process.Programs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Repeats one request with nghttp2's h2load, which needs far less CPU time than a Java client. */
record H2load(List<String> arguments, Path output) {

    private static final Pattern REPORT =
            Pattern.compile("(\\d+) done, (\\d+) succeeded.*\\((\\d+)\\) data", Pattern.DOTALL);

    /** How long h2load may overrun its duration before it counts as stuck. */
    private static final int GRACE_SECONDS = 30;

    /**
     * @param succeeded the responses with a good HTTP status, which gRPC also sends for a failed call
     * @param bodyBytes the total size of the response bodies
     */
    record Report(long done, long succeeded, long bodyBytes) {
        static Report parse(String printed) throws IOException {
            Matcher counts = REPORT.matcher(printed);
            if (!counts.find()) {
                throw new IOException("h2load did not finish; it printed:%n%s".formatted(printed));
            }
            return new Report(
                    Long.parseLong(counts.group(1)), Long.parseLong(counts.group(2)), Long.parseLong(counts.group(3)));
        }
    }

    static void requireInstalled() throws IOException {
        try {
            Programs.run("h2load --version");
        } catch (IOException e) {
            throw new IOException("cannot run h2load; install it, on Debian with: apt-get install nghttp2-client", e);
        }
    }

    /** Prepares unary calls on 4 connections, with 256 in flight on each. */
    static H2load grpc(String address, String method, byte[] request, Path directory) throws IOException {
        byte[] frame = ByteBuffer.allocate(1 + Integer.BYTES + request.length)
                .put((byte) 0)
                .putInt(request.length)
                .put(request)
                .array();
        return of(
                frame,
                directory,
                "-c4",
                "-m256",
                "-Hcontent-type: application/grpc",
                "-Hte: trailers",
                "http://" + address + "/" + method);
    }

    /** Prepares HTTP/1.1 POST requests on 64 connections. */
    static H2load rest(String url, byte[] body, Path directory) throws IOException {
        return of(body, directory, "--h1", "-c64", "-Hcontent-type: application/octet-stream", url);
    }

    private static H2load of(byte[] body, Path directory, String... arguments) throws IOException {
        Path file = Files.write(Files.createTempFile(directory, "request", ""), body);
        return new H2load(
                Stream.concat(Stream.of("--data=" + file), Stream.of(arguments)).toList(),
                directory.resolve("h2load.log"));
    }

    /** Also logs each request, as {@link FirstSeconds#of} expects. */
    H2load loggingTo(Path log) {
        return new H2load(
                Stream.concat(Stream.of("--log-file=" + log), arguments.stream())
                        .toList(),
                output);
    }

    Report run(int seconds) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("h2load", "--duration=" + seconds));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor(seconds + GRACE_SECONDS, TimeUnit.SECONDS);
        } finally {
            process.destroyForcibly();
        }
        return Report.parse(Files.readString(output));
    }
}
