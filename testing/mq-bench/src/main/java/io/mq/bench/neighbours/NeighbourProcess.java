package io.mq.bench.neighbours;

import io.mq.bench.process.BenchProcess;
import io.mq.bench.process.LowestPriority;
import io.mq.bench.server.Endpoint;
import io.mq.bench.server.LoginOptions;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a misbehaving client in a separate process at the lowest CPU priority. Otherwise the client would compete with
 * the server for CPU, and the resulting latency would be attributed to the server.
 */
final class NeighbourProcess implements Closeable {

    /**
     * The options of the child JVM. A small heap and no optimizing JIT limit its resource use. Direct memory has a
     * higher limit, because each consumer that never reads buffers up to a full flow control window there.
     */
    private static final List<String> JVM = List.of(
            "-Xms16m", "-Xmx64m", "-XX:MaxDirectMemorySize=512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final BenchProcess process;

    private NeighbourProcess(BenchProcess process) {
        this.process = process;
    }

    /**
     * Starts the process and waits until it is ready, so that JVM startup does not affect the measurement.
     *
     * @throws IOException if the process fails; the message includes its error output
     */
    static NeighbourProcess launch(Neighbour neighbour, Endpoint server) throws IOException {
        NeighbourProcess launched = new NeighbourProcess(BenchProcess.launch(
                neighbour.label(),
                LowestPriority.launcher(),
                JVM,
                NeighbourCommand.class,
                arguments(neighbour, server)));
        try {
            launched.await(NeighbourCommand.READY);
        } catch (IOException e) {
            launched.close();
            throw e;
        }
        return launched;
    }

    private static List<String> arguments(Neighbour neighbour, Endpoint server) {
        List<String> arguments = new ArrayList<>(LoginOptions.arguments(server.login()));
        arguments.addAll(List.of("--neighbour", neighbour.label(), "--address", server.address()));
        return arguments;
    }

    void begin() throws IOException {
        process.sendLine(NeighbourCommand.BEGIN);
    }

    /** Stops the process and returns how often its client misbehaved. */
    long end() throws IOException {
        process.sendLine(NeighbourCommand.END);
        long acts = Long.parseLong(await(NeighbourCommand.ACTS));
        process.awaitSuccess();
        return acts;
    }

    /** Reads the next line, which must start with the given word, and returns the rest of the line. */
    private String await(String word) throws IOException {
        String line = process.nextLine().orElse("");
        if (!line.startsWith(word)) {
            process.awaitSuccess();
            throw new IOException("expected '%s' from the neighbour process, but got '%s'".formatted(word, line));
        }
        return line.substring(word.length()).strip();
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
