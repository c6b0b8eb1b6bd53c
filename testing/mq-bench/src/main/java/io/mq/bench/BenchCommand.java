package io.mq.bench;

import io.mq.bench.calls.CallsCommand;
import io.mq.bench.churn.ChurnCommand;
import io.mq.bench.delivery.DeliveryCommand;
import io.mq.bench.delivery.FiltersCommand;
import io.mq.bench.echo.StreamCommand;
import io.mq.bench.echo.UnaryCommand;
import io.mq.bench.groups.ClustersCommand;
import io.mq.bench.groups.GroupsCommand;
import io.mq.bench.groups.MembersCommand;
import io.mq.bench.jms.JmsCommand;
import io.mq.bench.latency.AllocationCommand;
import io.mq.bench.latency.LatencyCommand;
import io.mq.bench.load.ConsumeCommand;
import io.mq.bench.load.MixedCommand;
import io.mq.bench.load.ProduceCommand;
import io.mq.bench.micro.CompactionCommand;
import io.mq.bench.micro.MicroCommand;
import io.mq.bench.neighbours.NeighboursCommand;
import io.mq.bench.peers.GuardCommand;
import io.mq.bench.peers.PeersCommand;
import io.mq.bench.peers.QueuesCommand;
import io.mq.bench.peers.chart.ChartCommand;
import io.mq.bench.scale.ScaleCommand;
import io.mq.bench.security.SecuredStartCommand;
import io.mq.bench.security.SecurityCommand;
import io.mq.bench.state.DelayedCommand;
import io.mq.bench.state.QueueStateCommand;
import io.mq.bench.state.SchedulesCommand;
import io.mq.bench.store.ReplaceNodeCommand;
import io.mq.bench.store.SnapshotCommand;
import io.mq.bench.store.SnapshotLoadCommand;
import io.mq.bench.store.StartCommand;
import io.mq.bench.store.TieredCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The entry point of {@code mq bench}, with one subcommand per benchmark. */
@Command(
        name = "mq bench",
        description = "Benchmark mq against a baseline: an echo call on the same server, or other brokers.",
        subcommands = {
            ProduceCommand.class,
            ConsumeCommand.class,
            MixedCommand.class,
            UnaryCommand.class,
            CallsCommand.class,
            StreamCommand.class,
            LatencyCommand.class,
            AllocationCommand.class,
            NeighboursCommand.class,
            ScaleCommand.class,
            ChurnCommand.class,
            SecurityCommand.class,
            SecuredStartCommand.class,
            GroupsCommand.class,
            MembersCommand.class,
            ClustersCommand.class,
            DeliveryCommand.class,
            FiltersCommand.class,
            PeersCommand.class,
            QueuesCommand.class,
            GuardCommand.class,
            JmsCommand.class,
            QueueStateCommand.class,
            DelayedCommand.class,
            SchedulesCommand.class,
            SnapshotCommand.class,
            SnapshotLoadCommand.class,
            TieredCommand.class,
            ReplaceNodeCommand.class,
            StartCommand.class,
            CompactionCommand.class,
            ChartCommand.class,
            MicroCommand.class
        },
        sortOptions = false)
public final class BenchCommand {

    @SuppressWarnings("UnusedVariable") // Picocli handles this option itself.
    @Option(names = "--help", usageHelp = true, scope = ScopeType.INHERIT, description = "Show this help and exit.")
    private boolean isHelpWanted;

    private BenchCommand() {}

    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new BenchCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler(new FailureReport());
    }
}
