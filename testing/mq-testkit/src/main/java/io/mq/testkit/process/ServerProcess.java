package io.mq.testkit.process;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A running {@code mq-server.jar}. Its standard error is appended to {@code server.err} in its working directory. */
public final class ServerProcess implements Closeable {

    /**
     * The startup timeout. Servers that start together on two cores take half a minute each, and longer on a busy
     * machine.
     */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration PAUSE_TIMEOUT = Duration.ofMinutes(1);

    private static final String READY = " is ready after ";

    private static final Pattern OUT_OF_MEMORY = Pattern.compile("OutOf(Direct)?Memory(Error:| encountered)");

    private final Process process;
    private final Path errors;
    private final CompletableFuture<Addresses> addresses;

    /** The gRPC and HTTP address that a server prints when it is ready. */
    private record Addresses(String grpc, String http) {}

    private ServerProcess(Process process, Path errors, CompletableFuture<Addresses> addresses) {
        this.process = process;
        this.errors = errors;
        this.addresses = addresses;
    }

    /** Launches a server without waiting for it. */
    public static ServerProcess launch(ServerOptions options) throws IOException {
        if (options.isOtherBuild()) {
            OlderServers.allow();
        }
        Files.createDirectories(options.directory());
        Path errors = options.directory().resolve("server.err");
        Process process = new ProcessBuilder(options.command())
                .directory(options.directory().toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
                .start();
        CompletableFuture<Addresses> addresses = new CompletableFuture<>();
        Thread.ofPlatform().name("server-output").daemon().start(() -> read(process, addresses));
        return new ServerProcess(process, errors, addresses);
    }

    /** Launches a server and waits until it is ready. */
    public static ServerProcess start(ServerOptions options) throws IOException {
        ServerProcess server = launch(options);
        try {
            server.awaitReady();
        } catch (IOException e) {
            server.kill();
            throw e;
        }
        return server;
    }

    private static void read(Process process, CompletableFuture<Addresses> addresses) {
        String grpc = "";
        String http = "";
        boolean isReady = false;
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                isReady |= line.contains(READY);
                if (isReady && line.startsWith("  gRPC ")) {
                    grpc = line.substring(6).strip();
                }
                if (isReady && line.startsWith("  REST ")) {
                    http = line.substring(6).strip();
                    addresses.complete(new Addresses(grpc.split(", ")[0], http));
                }
            }
        } catch (IOException e) {
            addresses.completeExceptionally(e);
        }
        addresses.completeExceptionally(new IOException("the server exited before it was ready"));
    }

    /**
     * Waits until the server prints that it is ready.
     *
     * @throws IOException if it exits or times out; the message includes its error output
     */
    public void awaitReady() throws IOException {
        try {
            addresses.get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the server is not ready (%s):%n%s".formatted(e.getMessage(), errors()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the server started", e);
        }
    }

    /** Returns the gRPC address as {@code host:port}. The server must be ready. */
    public String grpcAddress() {
        return addresses.join().grpc;
    }

    /** Returns the base URL, such as {@code http://host:port}. The server must be ready. */
    public String httpUrl() {
        return addresses.join().http;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the standard error output of all servers that have run in this directory. */
    public String errors() {
        try {
            return Files.exists(errors) ? Files.readString(errors) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Finds an out-of-memory error in the crash report of this process or in the error output. */
    public Optional<String> findOutOfMemory() {
        Path crashReport = errors.resolveSibling("hs_err_pid%d.log".formatted(pid()));
        try {
            String report = Files.exists(crashReport) ? Files.readString(crashReport, StandardCharsets.ISO_8859_1) : "";
            return Stream.concat(report.lines(), errors().lines())
                    .filter(OUT_OF_MEMORY.asPredicate())
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a thread dump to the working directory, and returns its path. */
    public Path dumpThreads() throws IOException {
        return Files.writeString(
                errors.resolveSibling("threads.txt"), Jcmd.require().threads(pid()));
    }

    /** Returns the heap usage after a full GC. */
    public long liveHeapBytes() throws IOException {
        return Jcmd.require().liveHeapBytes(pid());
    }

    /** Returns the resident set size in MiB, or 0 if it is unavailable. */
    public long residentMegabytes() {
        try (Stream<String> lines = Files.lines(Path.of("/proc", Long.toString(pid()), "status"))) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                    .findFirst()
                    .orElse(0);
        } catch (IOException | UncheckedIOException e) {
            return 0;
        }
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() {
        process.destroyForcibly();
        join();
    }

    /** Sends SIGTERM without waiting. */
    public void terminate() {
        process.destroy();
    }

    /** Suspends the process with SIGSTOP. */
    public void pause() throws IOException {
        signal("STOP");
    }

    /** Waits until {@link #pause} has reached all threads, each of which first finishes its file operation. Needs Linux. */
    public void awaitPaused() throws IOException, InterruptedException {
        long end = System.nanoTime() + PAUSE_TIMEOUT.toNanos();
        while (true) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid()), "task"))) {
                if (threads.allMatch(ServerProcess::isStopped)) {
                    return;
                }
            }
            if (System.nanoTime() - end > 0) {
                throw new IOException("process %d still runs %s after SIGSTOP".formatted(pid(), PAUSE_TIMEOUT));
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    private static boolean isStopped(Path thread) {
        try {
            return Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1)
                    .contains(") T ");
        } catch (IOException e) {
            // The thread has ended.
            return true;
        }
    }

    /** Resumes the process with SIGCONT. */
    public void resume() throws IOException {
        signal("CONT");
    }

    private void signal(String name) throws IOException {
        try {
            int status = new ProcessBuilder(List.of("kill", "-" + name, Long.toString(pid())))
                    .start()
                    .waitFor();
            if (status != 0) {
                throw new IOException("kill -%s %d failed".formatted(name, pid()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the process to exit, and returns its status, or empty after the timeout. */
    public Optional<Integer> awaitExit(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)
                ? Optional.of(process.exitValue())
                : Optional.empty();
    }

    private void join() {
        process.onExit().join();
    }

    /** Kills the process if it is still running. */
    @Override
    public void close() {
        kill();
    }
}
