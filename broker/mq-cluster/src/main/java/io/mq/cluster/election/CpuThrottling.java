package io.mq.cluster.election;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The counters of a Linux CPU limit, from {@code cpu.stat} of cgroup v1 or v2.
 *
 * @param periods the scheduling periods in which the group has run
 * @param throttled those in which it has used up its quota
 */
record CpuThrottling(long periods, long throttled) {

    static final CpuThrottling NONE = new CpuThrottling(0, 0);

    /**
     * Reads the most throttled of this process's cgroup and its ancestors. A container may see its own group as the
     * root of the hierarchy.
     *
     * @param root the root of the file system
     */
    static CpuThrottling read(Path root) {
        CpuThrottling worst = NONE;
        for (String line : lines(root.resolve("proc/self/cgroup"))) {
            String[] fields = line.split(":", 3);
            if (fields.length < 3
                    || !(fields[1].isEmpty() || List.of(fields[1].split(",")).contains("cpu"))) {
                continue;
            }
            Path mount = root.resolve(fields[1].isEmpty() ? "sys/fs/cgroup" : "sys/fs/cgroup/cpu");
            for (Path group = Path.of(mount + fields[2]); group.startsWith(mount); group = group.getParent()) {
                List<String> stat = lines(group.resolve("cpu.stat"));
                CpuThrottling found = new CpuThrottling(counter(stat, "nr_periods "), counter(stat, "nr_throttled "));
                worst = found.throttled > worst.throttled ? found : worst;
            }
        }
        return worst;
    }

    long percentSince(CpuThrottling earlier) {
        return periods > earlier.periods
                ? Math.min(100, 100 * (throttled - earlier.throttled) / (periods - earlier.periods))
                : 0;
    }

    private static long counter(List<String> stat, String prefix) {
        return stat.stream()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
                .sum();
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            // The system has no cgroups, or does not show this one.
            return List.of();
        }
    }
}
