package io.mq.system.released;

import io.mq.system.process.ServerOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The exit statuses of commands, and the options and further commands that they name when they are asked for help. */
final class CommandPromises {

    /** An option, with {@code =} where it takes a value; or a command with its description behind it. */
    private static final Pattern NAMED = Pattern.compile("^ {2,}(--[a-z-]+=?|[a-z-]+(?=  +[A-Z]))", Pattern.MULTILINE);

    private static final String CLI = "mq ";
    private static final String CLI_JAR = "../../mq-cli/target/mq-cli.jar";

    private CommandPromises() {}

    /**
     * Runs the server's jar with each line, or the command line's jar of the same build with a line that begins with {@code mq}.
     *
     * @param jar of the server
     * @param commands the arguments of each, with blanks between them
     * @param url of a running server, for {@code URL} among the arguments
     */
    static Promises of(ServerOptions jar, Iterable<String> commands, String url) throws IOException {
        Promises promises = new Promises();
        for (String command : commands) {
            ServerOptions program =
                    command.startsWith(CLI) ? jar.withJar(jar.jar().resolveSibling(CLI_JAR)) : jar;
            String arguments = command.startsWith(CLI) ? command.substring(CLI.length()) : command;
            promises.add(
                    command,
                    run(program.withArguments(arguments.replace("URL", url).split(" "))));
        }
        return promises;
    }

    private static List<String> run(ServerOptions options) throws IOException {
        Process process = new ProcessBuilder(options.command())
                .directory(options.directory().toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        List<String> lines = new ArrayList<>();
        lines.add("status " + process.onExit().join().exitValue());
        NAMED.matcher(printed).results().map(named -> named.group(1)).forEach(lines::add);
        return lines;
    }
}
