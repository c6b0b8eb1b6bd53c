package io.mq.system.chaos.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.system.chaos.workload.Connection;
import io.mq.system.chaos.workload.FailoverClients;
import io.mq.system.chaos.workload.Findings;
import io.mq.system.chaos.workload.QueueReport.Count;
import io.mq.system.chaos.workload.Workload;
import io.mq.testkit.process.Login;
import java.time.Duration;
import java.util.List;

/** Runs one round of {@code mq chaos --consumers queue}. The calling test kills the node during the round. */
public final class QueueRound implements AutoCloseable {

    private static final long SEED = Long.getLong("mq.system.seed", 1);

    private final Workload workload = QueueWorkload.ofACluster(SEED);
    private final Findings findings = new Findings(System.out);
    private final FailoverClients clients = new FailoverClients(Login.NONE);
    private final List<String> addresses;

    /** Creates a round. The servers must keep their addresses across restarts. */
    public QueueRound(List<String> addresses) {
        this.addresses = addresses;
    }

    /** Starts the clients, and waits until the workers have acked some messages. */
    public void begin() {
        try (Connection connection = new Connection(addresses.get(0), Login.NONE)) {
            workload.create(connection);
        }
        workload.clients().forEach(client -> clients.start(client, addresses, Duration.ofSeconds(20)));
        workload.awaitWork(findings);
    }

    /** Drains the queue, and asserts that the checks find no violation. */
    public void assertNothingIsFound() {
        try (Connection connection = new Connection(addresses.get(0), Login.NONE)) {
            workload.end(connection, findings, System.out);
            workload.checkAll(connection, findings);
        }
        assertThat(findings.isEmpty() && workload.queueReport().isGood())
                .as("the findings are printed above; seed %d", SEED)
                .isTrue();
        assertThat(workload.queueReport().get(Count.ACKED)).isPositive();
    }

    /** Stops producers and workers. */
    @Override
    public void close() {
        clients.close();
    }
}
