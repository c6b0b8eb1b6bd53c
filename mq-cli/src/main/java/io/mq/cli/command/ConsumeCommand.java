package io.mq.cli.command;

import io.mq.cli.message.LogReader;
import io.mq.cli.message.Position;
import io.mq.cli.message.ProgramSink;
import io.mq.cli.message.QueueReader;
import io.mq.cli.message.Reading;
import io.mq.cli.message.Sink;
import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Shell;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        aliases = {"sub", "subscribe"},
        description = "Print a topic's messages, or run a command for each.",
        footer = "The command of --exec reads the payload, or with --json the whole message, and has"
                + " MQ_TOPIC, MQ_PARTITION, MQ_OFFSET, MQ_TIMESTAMP, MQ_ATTEMPT, MQ_KEY and MQ_HEADER_<NAME>."
                + " In a queue group, its exit status 0 acknowledges, 65 makes a dead letter, and others"
                + " have the message come again. Elsewhere, the first failure ends mq.")
public final class ConsumeCommand implements Runnable {

    /** The upper limit of {@code --concurrency}. Each running command needs a thread and a process. */
    private static final int CONCURRENCY_MAX = 1000;

    private final Call call;

    @Parameters(paramLabel = "TOPIC")
    private String topic;

    @Option(
            names = {"--group", "-g", "-G"},
            paramLabel = "GROUP",
            description = "Share the work with its members, and go on where it has left off.")
    private String group;

    @Option(
            names = "--queue",
            paramLabel = "GROUP",
            description = "The same, and a new group is a queue group, as it is with --exec.")
    private String queue;

    @Option(
            names = {"--from", "-o", "--offset", "--since"},
            paramLabel = "POSITION",
            description = Position.FORMS + ". Default: earliest.")
    private Position from;

    @Option(
            names = {"--partition", "-p"},
            paramLabel = "N",
            description = "Default: all.")
    private Integer partition;

    @Option(
            names = {"--count", "-n", "-c", "--max-messages"},
            paramLabel = "N",
            description = "End after so many.")
    private Long count = Long.MAX_VALUE;

    @Option(
            names = {"--exit", "-e"},
            description = "End with what is there, instead of waiting for more.")
    private boolean exitsAtEnd;

    @Option(
            names = "--timeout",
            paramLabel = "SPAN",
            description = "End when nothing has come for so long, such as 5s.")
    private Duration timeout;

    @Option(names = "--exec", paramLabel = "COMMAND", description = "Have sh run this for each message.")
    private String command;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "Commands at a time, in a queue group. Default: 1.")
    private Integer concurrency = 1;

    @Option(
            names = {"--quiet", "-q"},
            description = "Do not say on a terminal that it waits.")
    private boolean isQuiet;

    @Mixin
    private PrintOptions print;

    public ConsumeCommand(Call call) {
        this.call = call;
    }

    /**
     * Accepts kcat's {@code -f}. It is not in the shared print options because {@code tail} uses {@code -f} for
     * {@code --follow}.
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
        Reading reading = reading();
        Sink sink = command == null ? print.sink(call) : new ProgramSink(shell, command, call.isJson());
        Json described = call.rest().get(Route.of("topics", topic));
        int partitions = described.objects("partitions").size();
        if (partition != null && partition >= partitions) {
            throw ExitException.failed("topic '%s' has partitions 0 to %s".formatted(topic, partitions - 1));
        }
        Optional<Json> known = reading.group().flatMap(name -> call.rest().find(Route.of("groups", name)));
        if (queue != null
                && known.filter(it -> it.text("ackMode").equals("LOG")).isPresent()) {
            throw ExitException.failed(
                    "'%1$s' is a log group; read it with --group, or convert it for good with 'mq group alter %1$s --queue'"
                            .formatted(queue));
        }
        boolean isQueue = queue != null
                || known.map(it -> it.text("ackMode").equals("QUEUE")).orElse(group != null && command != null);
        Values.require(
                concurrency == 1 || (isQueue && command != null), "--concurrency is for --exec in a queue group");
        if (from != null && known.filter(this::hasCommitted).isPresent()) {
            shell.note("The group goes on where it has left off, whatever --from says; 'mq group seek' moves it.");
        }
        if (!exitsAtEnd && count == Long.MAX_VALUE && timeout == null && !isQuiet) {
            shell.hint("Reading '" + topic + "' until Ctrl-C; --exit would end with what is there.");
        }
        if (isQueue) {
            new QueueReader(reading, sink, shell).read(call.rest(), concurrency);
        } else {
            new LogReader(reading, sink, shell.stop()).read(call.rest(), described);
        }
    }

    private Reading reading() {
        Optional<String> member = Optional.ofNullable(queue == null ? group : queue);
        Values.require(group == null || queue == null, "give --group or --queue, not both");
        Values.require(
                member.isEmpty() || partition == null,
                "a group shares out the partitions itself; leave out --partition");
        Values.require(count > 0, "--count is 1 at least");
        Values.require(concurrency > 0 && concurrency <= CONCURRENCY_MAX, "--concurrency is 1 to " + CONCURRENCY_MAX);
        Values.require(command == null || !command.isBlank(), "--exec is empty, which would acknowledge every message");
        Values.require(command == null || !print.isGiven(), "--format and --key-separator do not go with --exec");
        return new Reading(
                topic,
                member,
                Optional.ofNullable(partition),
                from == null ? Position.EARLIEST : from,
                count,
                exitsAtEnd,
                Optional.ofNullable(timeout));
    }

    private boolean hasCommitted(Json known) {
        return known.objects("partitions").stream()
                .anyMatch(progress -> progress.text("topic").equals(topic) && progress.has("committedOffset"));
    }
}
