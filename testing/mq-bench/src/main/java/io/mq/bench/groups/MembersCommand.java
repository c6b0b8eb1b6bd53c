package io.mq.bench.groups;

import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.client.ConsumerConfig;
import io.mq.client.MqClient;
import io.mq.client.RebalanceListener;
import io.mq.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how long many consumer groups take to rebalance after a node is killed. */
@Command(
        name = "members",
        description = "Measure how long many consumer groups take to regain all members and assign all"
                + " partitions after kill -9 of one of three nodes.",
        sortOptions = false)
public final class MembersCommand implements Callable<Integer> {

    /**
     * The number of group members that share one client. Each member keeps several calls open, including streams to the
     * shards, and the total must stay below the server's limit of calls per connection.
     */
    private static final int MEMBERS_PER_CLIENT = 250;

    private static final int CONCURRENT_REQUESTS = 100;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Option(
            names = "--groups",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1000",
            description = "Number of groups, which all read one topic with six partitions. Default: 1000.")
    private int groups;

    @Option(
            names = "--members",
            converter = WholeNumber.FromOne.class,
            defaultValue = "10",
            description = "Number of members per group. Default: 10.")
    private int members;

    @Option(
            names = "--shards",
            converter = WholeNumber.FromOne.class,
            defaultValue = "6",
            description = "Number of shards. Default: 6.")
    private int shards;

    @Mixin
    private OutputMixin output;

    private final List<MqClient> clients = new ArrayList<>();
    private final AtomicLong assignments = new AtomicLong();

    @Override
    public Integer call() throws Exception {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "members");
        try (DeliveringCluster cluster = DeliveringCluster.start(shards)) {
            try {
                cluster.publish(DeliveringCluster.PARTITIONS, 1);
                results.put("rss_mib_max_without", cluster.residentMegabytesMax());
                join(cluster);
                awaitRebalanced();
                results.put("looking_alone_ms", awaitRebalanced());
                results.put("rss_mib_max", cluster.residentMegabytesMax());
                assignments.set(0);
                cluster.killLeader();
                results.put("settled_after_ms", awaitRebalanced());
                results.put("partitions_assigned_anew", assignments.get());
                results.put("rss_mib_max_after", cluster.residentMegabytesMax());
            } finally {
                clients.forEach(MqClient::close);
            }
        }
        output.print(results, System.out);
        return 0;
    }

    private void join(DeliveringCluster cluster) {
        RebalanceListener counting = new RebalanceListener() {
            @Override
            public void assigned(TopicPartition partition) {
                assignments.incrementAndGet();
            }
        };
        for (int i = 0; i < groups * members; i++) {
            if (i % MEMBERS_PER_CLIENT == 0) {
                clients.add(cluster.client(clients.size()));
            }
            clients.get(clients.size() - 1)
                    .consumer(ConsumerConfig.group(name(i / members), DeliveringCluster.TOPIC)
                            .rebalanceListener(counting)
                            .build())
                    .listen(message -> {});
        }
    }

    private static String name(int group) {
        return "group-" + group;
    }

    /** Waits until every group has all its members and a balanced assignment, and returns the elapsed milliseconds. */
    private long awaitRebalanced() throws TimeoutException {
        long start = System.nanoTime();
        Deque<String> rebalancing = IntStream.range(0, groups)
                .mapToObj(MembersCommand::name)
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!rebalancing.isEmpty()) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new TimeoutException(
                        "%d groups are still rebalancing after %s".formatted(rebalancing.size(), TIMEOUT));
            }
            Map<String, CompletableFuture<Boolean>> checks = Stream.generate(rebalancing::poll)
                    .limit(Math.min(CONCURRENT_REQUESTS, rebalancing.size()))
                    .collect(Collectors.toMap(group -> group, this::isRebalanced));
            checks.values().removeIf(CompletableFuture::join);
            if (rebalancing.addAll(checks.keySet())) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    }

    private CompletableFuture<Boolean> isRebalanced(String group) {
        return clients.get(0)
                .admin()
                .describeGroup(group)
                .thenApply(info -> info.members().stream()
                        .mapToInt(member -> member.partitions().size())
                        .summaryStatistics())
                .handle((shares, failure) -> failure == null
                        && shares.getCount() == members
                        && shares.getSum() == DeliveringCluster.PARTITIONS
                        && shares.getMax() - shares.getMin() <= 1);
    }
}
