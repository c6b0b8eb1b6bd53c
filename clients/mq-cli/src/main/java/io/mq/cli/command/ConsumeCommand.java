package io.mq.cli.command;

import io.mq.cli.message.EndOffsetTracker;
import io.mq.cli.message.LogReader;
import io.mq.cli.message.Position;
import io.mq.cli.message.ProgramSink;
import io.mq.cli.message.QueueReader;
import io.mq.cli.message.ReadSpec;
import io.mq.cli.message.Sink;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Shell;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        aliases = {"sub", "subscribe"},
        description = "Print the messages of topics, or run a command for each message.",
        footer = "The --exec command receives the payload on standard input, or the whole message with"
                + " --json. Its environment has MQ_TOPIC, MQ_PARTITION, MQ_OFFSET, MQ_TIMESTAMP,"
                + " MQ_ATTEMPT, MQ_KEY and MQ_HEADER_<NAME>. In a queue group, exit status 0"
                + " acknowledges the message, 65 dead-letters it, and any other status causes a"
                + " redelivery. Without a queue group, mq exits at the first failure.")
public final class ConsumeCommand implements Runnable {

    /** The upper limit of {@code --concurrency}. Each running command needs a thread and a process. */
    private static final int CONCURRENCY_MAX = 1000;

    private final CliInvocation call;

    @Parameters(paramLabel = "TOPIC", arity = "1..*")
    private List<String> topics;

    @Option(
            names = {"--group", "-g", "-G"},
            paramLabel = "GROUP",
            description = "Join this consumer group and resume from its committed offsets.")
    private String group;

    @Option(
            names = "--queue",
            paramLabel = "GROUP",
            description = "Like --group, but create a missing group as a queue group, as --exec also does.")
    private String queue;

    @Option(
            names = {"--from", "-o", "--offset", "--since", "--from-offset"},
            paramLabel = "POSITION",
            description = "Where to start: " + Position.FORMS + ". Default: earliest.")
    private Position from;

    @Option(
            names = {"--to", "--until", "--to-offset"},
            paramLabel = "POSITION",
            description = "The last offset or time to read in each partition. Implies --exit.")
    private Position to;

    @Option(
            names = {"--partition", "-p"},
            paramLabel = "N",
            description = "Use only this partition. Default: all partitions.")
    private Integer partition;

    @Option(
            names = {"--count", "-n", "-c", "--max-messages"},
            paramLabel = "N",
            description = "Exit after N messages.")
    private Long count = Long.MAX_VALUE;

    @Option(
            names = {"--exit", "-e"},
            description = "Exit after the existing messages instead of waiting for new ones.")
    private boolean exitsAtEnd;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Exit when no message has arrived for this duration, such as 5s.")
    private Duration timeout;

    @Option(names = "--exec", paramLabel = "COMMAND", description = "Run this command with sh for each message.")
    private String command;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "Number of --exec commands to run in parallel, in a queue group. Default: 1.")
    private Integer concurrency = 1;

    @Option(names = "--priority-order", description = "In a queue group, take messages with a higher priority first.")
    private boolean isByPriority;

    @Option(
            names = {"--quiet", "-q"},
            description = "Do not print the terminal hint about waiting for messages.")
    private boolean isQuiet;

    @Mixin
    private PrintOptions print;

    public ConsumeCommand(CliInvocation call) {
        this.call = call;
    }

    /**
     * Accepts {@code -f} for the output format, as kcat does. The shared print options cannot define {@code -f},
     * because {@code tail} uses it for {@code --follow}.
     */
    @Option(names = "-f", paramLabel = "TEXT", description = "Short for --format.")
    void setFormat(String text) {
        if (text != null) {
            print.setFormat(text);
        }
    }

    @Option(
            names = {"--from-beginning", "--all"},
            hidden = true)
    void setFromBeginning(boolean isGiven) {
        if (isGiven) {
            from = Position.EARLIEST;
        }
    }

    @Override
    public void run() {
        Shell shell = call.shell();
        ReadSpec spec = readSpec();
        Sink sink = command == null ? print.sink(call) : new ProgramSink(shell, command, call.isJson());
        List<Json> described = spec.topics().stream().map(this::describe).toList();
        Optional<Json> known = spec.group().flatMap(name -> call.rest().find(Route.of("groups", name)));
        if (queue != null
                && known.filter(it -> it.text("ackMode").equals("LOG")).isPresent()) {
            throw ExitException.failed(
                    "'%1$s' is a log group; read it with --group, or convert it permanently with 'mq group alter %1$s --queue'"
                            .formatted(queue));
        }
        boolean isQueue = queue != null
                || known.map(it -> it.text("ackMode").equals("QUEUE")).orElse(group != null && command != null);
        OptionValues.require(
                concurrency == 1 || (isQueue && command != null), "--concurrency requires --exec and a queue group");
        OptionValues.require(isQueue || !isByPriority, "--priority-order requires a queue group; use --queue");
        OptionValues.require(
                to == null || !isQueue, "--to cannot be used with a queue group, which does not deliver by offset");
        if (from != null && known.filter(this::hasCommitted).isPresent()) {
            shell.printStatus("The group resumes from its committed offsets regardless of --from; use 'mq group"
                    + " seek' to change them.");
        }
        if (!spec.exitsAtEnd() && count == Long.MAX_VALUE && timeout == null && !isQuiet) {
            shell.hint("Reading '" + String.join("', '", spec.topics())
                    + "' until Ctrl-C; use --exit to stop after the existing messages.");
        }
        RestClient rest = call.rest().waitingThroughOutages(spec.outageMax());
        if (isQueue) {
            new QueueReader(spec, sink, shell).read(rest, concurrency, isByPriority);
        } else {
            List<EndOffsetTracker> ends = described.stream()
                    .map(topic -> new EndOffsetTracker(rest, spec, topic, EndOffsetTracker.Fallback.NONE))
                    .toList();
            new LogReader(spec, sink, shell.stop()).read(rest, ends);
        }
    }

    private Json describe(String topic) {
        Json described = call.rest().get(Route.of("topics", topic));
        int partitions = described.objects("partitions").size();
        if (partition != null && partition >= partitions) {
            throw ExitException.failed("topic '%s' has partitions 0 to %s".formatted(topic, partitions - 1));
        }
        return described;
    }

    private ReadSpec readSpec() {
        Optional<String> member = Optional.ofNullable(queue == null ? group : queue);
        OptionValues.require(group == null || queue == null, "specify --group or --queue, not both");
        OptionValues.require(
                member.isEmpty() || partition == null,
                "--partition cannot be used with a group, because the group assigns the partitions");
        OptionValues.require(count > 0, "--count must be at least 1");
        OptionValues.require(
                concurrency > 0 && concurrency <= CONCURRENCY_MAX,
                "--concurrency must be between 1 and " + CONCURRENCY_MAX);
        OptionValues.require(
                command == null || !command.isBlank(), "--exec is empty, which would acknowledge every message");
        OptionValues.require(
                command == null || !print.isGiven(),
                "--format, --key-separator and --proto cannot be used with --exec");
        OptionValues.require(!Position.EARLIEST.equals(to), "--to must be an offset, a time or latest");
        OptionValues.require(from == null || to == null || !from.isAfter(to), "--from is after --to; swap them");
        return new ReadSpec(
                topics.stream().distinct().toList(),
                member,
                Optional.ofNullable(partition),
                from == null ? Position.EARLIEST : from,
                to == null ? Position.LATEST : to,
                count,
                exitsAtEnd || to != null,
                Optional.ofNullable(timeout));
    }

    private boolean hasCommitted(Json known) {
        return known.objects("partitions").stream()
                .anyMatch(progress -> topics.contains(progress.text("topic")) && progress.has("committedOffset"));
    }
}
