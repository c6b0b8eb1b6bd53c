package io.mq.bench.churn;

import io.mq.bench.churn.Relay.Ending;
import io.mq.bench.option.OtherBuildMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.pace.FixedRate;
import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.server.Directories;
import io.mq.bench.server.MetricsPage;
import io.mq.testkit.process.Jcmd;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows whether a node's memory, threads and file descriptors level off while clients come and go. */
@Command(
        name = "churn",
        description = {
            "Print a node's memory every minute while gRPC, Kafka and REST clients come and go.",
            "Each client publishes and consumes. It then closes cleanly, closes its socket, resets it, or falls silent.",
            "Sizes are in MiB. 'old' is the used part of the old generation, and 'live' the heap after a full GC.",
            "The serial collector may leave dead space in 'live', up to a twentieth of the old generation.",
            "The columns from 'heap' on are committed memory, from Native Memory Tracking.",
            "With --jar, measures that build instead of this one. Needs Linux. Exits with 1 if a client failed."
        },
        sortOptions = false)
public final class ChurnCommand implements Callable<Integer> {

    /** A group is used again only after its silent member has gone. The number is odd, so that its endings vary. */
    private static final int GROUPS_PER_RATE = 91;

    private static final double KIB = 1024;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Duration of the run. Default: 60.")
    private int minutes = 60;

    @Option(
            names = "--rate",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Clients per second of each API, at most. They run one after another. Default: 1.")
    private int rate = 1;

    @Option(
            names = "--gc-minutes",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Minutes between the full GCs that measure the live heap. Frequent ones hide the growth"
                    + " that garbage causes. Default: 30.")
    private int gcMinutes = 30;

    @Mixin
    private OtherBuildMixin otherBuild;

    private final AtomicLong failures = new AtomicLong();

    private interface Visit {
        void run(Relay relay, int group, Ending ending) throws IOException, ExecutionException, InterruptedException;
    }

    @Override
    public Integer call() throws IOException {
        Optional<Path> jar = otherBuild.jar();
        Jcmd jcmd = Jcmd.require();
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            Path directory = Files.createTempDirectory("mq-bench");
            cleanup.<Closeable>register(() -> () -> Directories.delete(directory));
            Relay grpc = cleanup.register(Relay::new);
            Relay kafka = cleanup.register(Relay::new);
            Relay rest = cleanup.register(Relay::new);
            ServerOptions options = ServerOptions.in(directory)
                    .asShipped()
                    .launchedBy(
                            List.of("env", "MALLOC_ARENA_MAX=" + System.getenv().getOrDefault("MALLOC_ARENA_MAX", "2")))
                    .withJvm("-XX:NativeMemoryTracking=summary")
                    .withKafka()
                    .with("mq.kafka.advertised-addr", kafka.address());
            ServerProcess server = cleanup.register(
                    () -> ServerProcess.launch(jar.map(options::withJar).orElse(options)));
            server.awaitReady();
            grpc.forwardTo(server.grpcAddress());
            kafka.forwardTo(options.kafkaAddress());
            rest.forwardTo(server.httpUrl());
            Visits.createTopics(rest);
            repeat(Visits::grpc, grpc, cleanup);
            repeat(Visits::kafka, kafka, cleanup);
            repeat(Visits::rest, rest, cleanup);

            System.out.println(
                    "minute connections failed threads files   RSS    old   live   heap   code classes direct  other");
            FixedRate everyMinute = new FixedRate(1.0 / 60);
            for (int minute = 0; minute <= minutes; minute++) {
                everyMinute.awaitNext();
                print(minute, grpc.connections() + kafka.connections() + rest.connections(), server, jcmd);
            }
            return failures.get() == 0 ? 0 : 1;
        }
    }

    private void repeat(Visit visit, Relay relay, CleanupStack cleanup) {
        Thread thread = new Thread(() -> {
            FixedRate pace = new FixedRate(rate);
            Ending[] endings = Ending.values();
            for (int i = 0; !cleanup.isOver(); i++) {
                pace.awaitNext();
                try {
                    visit.run(relay, i % (GROUPS_PER_RATE * rate), endings[i % endings.length]);
                } catch (IOException | ExecutionException | RuntimeException e) {
                    if (!cleanup.isOver()) {
                        failures.incrementAndGet();
                        System.err.println("mq bench: a client failed: " + e);
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void print(int minute, long connections, ServerProcess server, Jcmd jcmd) throws IOException {
        String summary = jcmd.nativeMemory(server.pid());
        double heap = committed(summary, "Java Heap");
        double code = committed(summary, "Code");
        double classes = committed(summary, "Metaspace") + committed(summary, "Class");
        double direct = committed(summary, "Other");
        double oldBytes = MetricsPage.read(server.httpUrl(), Login.NONE)
                .sum("jvm_memory_pool_used_bytes", " Gen\"")
                .orElse(Double.NaN);
        boolean isGcDue = minute % gcMinutes == 0 || minute == minutes;
        System.out.printf(
                "%6d %11d %6d %7d %5d %5d %6.1f %6s %6.1f %6.1f %7.1f %6.1f %6.1f%n",
                minute,
                connections,
                failures.get(),
                count(server, "task"),
                count(server, "fd"),
                server.residentMegabytes(),
                oldBytes / KIB / KIB,
                isGcDue ? "%.1f".formatted(server.liveHeapBytes() / KIB / KIB) : "-",
                heap,
                code,
                classes,
                direct,
                committed(summary, "Total:") - heap - code - classes - direct);
    }

    /** Returns a category's committed MiB. The summary omits an empty category. */
    private static double committed(String summary, String category) {
        Matcher line = Pattern.compile(category + " \\(?reserved=\\d+KB, committed=(\\d+)KB")
                .matcher(summary);
        return line.find() ? Long.parseLong(line.group(1)) / KIB : 0;
    }

    private static long count(ServerProcess server, String procDirectory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(server.pid()), procDirectory))) {
            return entries.count();
        }
    }
}
