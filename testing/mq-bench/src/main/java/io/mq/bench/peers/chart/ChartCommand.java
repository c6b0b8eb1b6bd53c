package io.mq.bench.peers.chart;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Draws an SVG chart from saved benchmark results. */
@Command(
        name = "chart",
        description = {
            "Convert the output of 'mq bench peers --json' to an SVG chart:",
            "mq bench chart < peers.jsonl > peers.svg"
        },
        sortOptions = false)
public final class ChartCommand implements Callable<Integer> {

    @Override
    public Integer call() throws IOException {
        List<String> lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .toList();
        byte[] svg = PeersChart.of(lines).getBytes(StandardCharsets.UTF_8);
        System.out.write(svg);
        System.out.flush();
        return 0;
    }
}
