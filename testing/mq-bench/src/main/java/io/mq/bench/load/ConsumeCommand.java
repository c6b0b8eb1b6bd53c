package io.mq.bench.load;

import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

/** Measures consumer throughput on previously published messages, with no producers running. */
@Command(
        name = "consume",
        description = "Measure consumer throughput on previously published messages, without producers.",
        sortOptions = false)
public final class ConsumeCommand extends LoadCommand {

    @Override
    Map<String, Object> run(LoadRun run) throws IOException, InterruptedException {
        return run.consume();
    }
}
