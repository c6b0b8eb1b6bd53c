package io.mq.bench.load;

import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

/** Runs producers and consumers concurrently and measures throughput and end-to-end latency. */
@Command(
        name = "mixed",
        description = "Measure throughput and end-to-end latency with concurrent producers and consumers.",
        sortOptions = false)
public final class MixedCommand extends LoadCommand {

    @Override
    Map<String, Object> run(LoadRun run) throws IOException, InterruptedException {
        return run.withConsumers().withProducers().run("mixed");
    }
}
