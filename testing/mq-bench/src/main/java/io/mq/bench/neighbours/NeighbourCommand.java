package io.mq.bench.neighbours;

import io.mq.bench.server.Endpoint;
import io.mq.bench.server.LoginOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The main class of the child process that runs a misbehaving client. The parent controls it through standard input and
 * output.
 *
 * <p>The child prints {@code ready} once it is connected, and starts misbehaving when it reads {@code begin}. The next
 * line, or the end of the input, stops the child. Before exiting, it prints how often it misbehaved, such as
 * {@code acts 29997}.
 */
@Command(name = "neighbour")
final class NeighbourCommand implements Callable<Integer> {

    static final String READY = "ready";
    static final String BEGIN = "begin";
    static final String END = "end";
    static final String ACTS = "acts";

    @Option(names = "--neighbour", required = true, converter = NeighboursCommand.ToNeighbour.class)
    private Neighbour neighbour;

    @Option(names = "--address", required = true)
    private String address;

    @Mixin
    private LoginOptions login;

    private NeighbourCommand() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new NeighbourCommand()).execute(args));
    }

    @Override
    public Integer call() throws IOException {
        try (BadNeighbour connected = neighbour.connect(new Endpoint(address, login.login()))) {
            runCommands(
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
                    System.out,
                    connected);
        }
        return 0;
    }

    static void runCommands(BufferedReader in, PrintStream out, BadNeighbour neighbour) throws IOException {
        out.println(READY);
        if (!BEGIN.equals(in.readLine())) {
            return;
        }
        neighbour.begin();
        // Let the client misbehave until the parent process sends another line or closes the input.
        in.readLine();
        out.println(ACTS + " " + neighbour.acts());
    }
}
