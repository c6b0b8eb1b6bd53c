package io.mq.bench.peers;

import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.workload.Measure;
import io.mq.bench.peers.workload.Workload;
import java.util.List;

/**
 * Formats the results as a table. It has a column for each broker, and further columns for mq's result divided by each
 * other broker's result. A table of memory use follows.
 */
final class ResultTable {

    private static final String LABEL = "%-30s";
    private static final String CELL = "%16s";
    private static final double BYTES_PER_MB = 1e6;

    private ResultTable() {}

    /** @param brokers the measured brokers, with mq first */
    static String of(Results results, List<Peer> brokers) {
        List<String> names = brokers.stream().map(Peer::name).toList();
        StringBuilder table = new StringBuilder("%n".formatted()).append(LABEL.formatted("median"));
        names.forEach(name -> table.append(CELL.formatted(name)));
        others(names).forEach(name -> table.append(CELL.formatted("mq/" + name)));
        table.append("%n".formatted());
        for (Workload workload : results.workloads()) {
            Measure measure = workload.measure();
            for (int statistic = 0; statistic < measure.statisticNames().size(); statistic++) {
                table.append(row(results, names, workload, statistic));
            }
        }
        table.append("Higher throughput and lower latency are better.%n".formatted());
        return table.append(memory(results, names)).toString();
    }

    /**
     * Formats the table of peak resident memory. Returns an empty string if the operating system does not report it.
     */
    private static String memory(Results results, List<String> names) {
        StringBuilder rows = new StringBuilder();
        for (Workload workload : results.workloads()) {
            if (names.stream().allMatch(name -> results.rssPeak(workload, name).isPresent())) {
                rows.append(LABEL.formatted(workload.label()));
                names.forEach(name -> rows.append(CELL.formatted(
                        "%,.0f".formatted(results.rssPeak(workload, name).getAsLong() / BYTES_PER_MB))));
                rows.append("%n".formatted());
            }
        }
        if (rows.isEmpty()) {
            return "";
        }
        StringBuilder head = new StringBuilder("%n".formatted()).append(LABEL.formatted("peak RSS, MB"));
        names.forEach(name -> head.append(CELL.formatted(name)));
        return head.append("%n".formatted()).append(rows).toString();
    }

    private static String row(Results results, List<String> names, Workload workload, int statistic) {
        Measure measure = workload.measure();
        String label =
                "%s %s".formatted(workload.label(), measure.statisticNames().get(statistic));
        StringBuilder row = new StringBuilder(LABEL.formatted(label.strip() + ", " + measure.unit()));
        names.forEach(name -> row.append(CELL.formatted(measure.format(results.median(workload, name, statistic)))));
        others(names)
                .forEach(name -> row.append(
                        CELL.formatted("%.2f".formatted(results.ratio(workload, names.get(0), name, statistic)))));
        return row.append("%n".formatted()).toString();
    }

    private static List<String> others(List<String> names) {
        return names.subList(1, names.size());
    }
}
