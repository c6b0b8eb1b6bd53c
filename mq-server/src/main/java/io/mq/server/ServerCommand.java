package io.mq.server;

import io.mq.cli.Mq;
import io.mq.cli.command.AccessCommand;
import io.mq.cli.command.ClusterCommand;
import io.mq.cli.command.TopicCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command that starts a node. */
@Command(
        name = "mq",
        customSynopsis = "mq server [OPTIONS]",
        description = "Starts an mq node, with everything in it.",
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "What an option says may be said elsewhere, too: --log-level=debug is mq.log-level=debug in the file of"
                    + " --config, MQ_LOG_LEVEL=debug in the environment, -Dmq.log-level=debug as a Java system property."
                    + " docs/reference/configuration.md has the bounds.",
            "",
            "Exit status: 0 stopped as asked, 1 internal error, 2 bad option or setting, 3 data directory in use, 4"
                    + " data directory unusable, 5 data of a newer mq, 6 damaged data, 7 address not available, 8 disk"
                    + " full."
        },
        versionProvider = ServerCommand.Version.class,
        subcommands = {SecureCommand.class, InspectCommand.class},
        commandListHeading = "%nOther commands:%n",
        sortOptions = false)
public final class ServerCommand implements Callable<Integer> {

    /** A node's jar runs these nouns of the command line, too, so that it is all that an operator has to copy. */
    private static final List<Command> CLIENT_NOUNS = Stream.of(
                    ClusterCommand.class, AccessCommand.class, TopicCommand.class)
            .map(noun -> noun.getAnnotation(Command.class))
            .toList();

    @Option(names = "--help", usageHelp = true, description = "Show this and exit.")
    private boolean isHelpWanted;

    @Option(names = "--version", versionHelp = true, description = "Show the version and exit.")
    private boolean isVersionWanted;

    public static void main(String[] args) throws IOException {
        if (args.length > 0
                && CLIENT_NOUNS.stream().anyMatch(noun -> noun.name().equals(args[0]))) {
            Mq.main(args);
            return;
        }
        try {
            System.exit(commandLine(SettingOptions.load()).execute(args));
        } catch (StartupFailedException e) {
            System.err.println("mq: " + e.getMessage());
            System.exit(e.exitStatus());
        }
    }

    static CommandLine commandLine(SettingOptions settings) {
        CommandLine commandLine = new CommandLine(new ServerCommand());
        settings.addTo(commandLine.getCommandSpec());
        CLIENT_NOUNS.forEach(noun -> commandLine.addSubcommand(noun.name(), listed(noun, commandLine)));
        return commandLine
                .setExecutionStrategy(parsed -> {
                    settings.apply(parsed);
                    return new CommandLine.RunLast().execute(parsed);
                })
                .setParameterExceptionHandler(ServerCommand::refuse);
    }

    /** Stands for a noun in help and suggestions. */
    private static CommandSpec listed(Command noun, CommandLine commandLine) {
        Runnable misplaced = () -> {
            throw new ParameterException(commandLine, noun.name() + " has to be the first word");
        };
        CommandSpec command = CommandSpec.wrapWithoutInspection(misplaced);
        command.usageMessage().description(noun.description());
        command.parser().unmatchedArgumentsAllowed(true);
        return command;
    }

    /** Names the mistake and what is nearest to it, in one line. All options would fill pages. */
    private static int refuse(ParameterException e, String[] args) {
        List<String> near = e instanceof UnmatchedArgumentException unmatched ? unmatched.getSuggestions() : List.of();
        e.getCommandLine()
                .getErr()
                .printf(
                        "mq: %s%s; --help lists what there is%n",
                        e.getMessage().replaceFirst("^Error: ", ""),
                        near.isEmpty() ? "" : ", near is " + String.join(" or ", near));
        return e.getCommandLine().getCommandSpec().exitCodeOnInvalidInput();
    }

    @Override
    public Integer call() throws Exception {
        NameCache.limit();
        // The application server would switch IPv6 off for the whole process.
        setDefault("java.net.preferIPv4Stack", "false");
        // Netty takes a stack trace for every hundredth buffer or so, to find leaks of the one who wrote the program.
        setDefault("io.netty.leakDetection.level", "disabled");
        // Or the buffers of Netty, gRPC's and the replicated log's own, are filled with zeros each time that they come
        // from the system.
        setDefault("io.netty.tryReflectionSetAccessible", "true");
        setDefault("org.apache.ratis.thirdparty.io.netty.tryReflectionSetAccessible", "true");
        // With two processors, Java would start a thread for each asynchronous step. A replicated log has one for each
        // entry.
        if (Runtime.getRuntime().availableProcessors() <= 2) {
            setDefault("java.util.concurrent.ForkJoinPool.common.parallelism", "2");
        }
        // Before the application is there, it is neither started nor ready.
        setDefault("mp.health.default.readiness.empty.response", "DOWN");
        setDefault("mp.health.default.startup.empty.response", "DOWN");
        try {
            new Node(Checks.run(), ownOutput()).run();
            return 0;
        } catch (StartupFailedException e) {
            return halt(e.getMessage(), e.exitStatus());
        } catch (Error e) {
            // The application server's threads would keep a process alive that serves nobody.
            System.getLogger(ServerCommand.class.getName()).log(Level.ERROR, "The node has failed", e);
            return halt(e.toString(), StartupFailedException.INTERNAL);
        }
    }

    /** Without the application server's own farewell, so that this is the last line, and where people look. */
    private static int halt(String why, int exitStatus) {
        System.err.println("mq: " + why);
        System.err.flush();
        Runtime.getRuntime().halt(exitStatus);
        return exitStatus;
    }

    /** What the application server prints goes to the error output; this one is for people and scripts. */
    private static PrintStream ownOutput() {
        PrintStream out = System.out;
        System.setOut(System.err);
        return out;
    }

    private static void setDefault(String key, String value) {
        System.getProperties().putIfAbsent(key, value);
    }

    /** Tells the versions of everything that matters. */
    static final class Version implements IVersionProvider {

        @Override
        public String[] getVersion() {
            return new String[] {
                "mq %s (Java %s, %s %s)"
                        .formatted(
                                mq(),
                                System.getProperty("java.version"),
                                System.getProperty("os.name"),
                                System.getProperty("os.arch"))
            };
        }

        static String mq() {
            String version = ServerCommand.class.getPackage().getImplementationVersion();
            return version == null ? "(unpackaged)" : version;
        }
    }
}
