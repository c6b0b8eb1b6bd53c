package io.mq.bench.load;

import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

/** Measures producer throughput and acknowledgement latency, with no consumers running. */
@Command(
        name = "produce",
        description = "Measure producer throughput and acknowledgement latency, without consumers.",
        sortOptions = false)
public final class ProduceCommand extends LoadCommand {

    @Override
    Map<String, Object> run(LoadRun run) throws IOException, InterruptedException {
        return run.withProducers().run("produce");
    }
}
