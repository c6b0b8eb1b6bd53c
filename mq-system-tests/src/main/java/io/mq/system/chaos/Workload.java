package io.mq.system.chaos;

import io.mq.system.process.Login;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;

/** Producers, consumers, and what they were promised. For the thread of the run; the clients have their own. */
interface Workload {

    /** How often a server applies retention. */
    Duration RETENTION_INTERVAL = Duration.ofMillis(300);

    String TOPIC = "chaos";

    /** An election takes a second, and several in a row take many. */
    Patience PATIENCE = new Patience(Duration.ofSeconds(60));

    /** Creates what the clients need, or finds it. */
    void create(Connection connection);

    /** Has one message acknowledged by a server that is there. */
    void publishFirst(Connection connection);

    /**
     * Starts what lives longer than a server, or has it go on.
     *
     * @param addresses where all lives of the servers listen
     */
    default void resume(List<String> addresses, Login login, Findings findings) {}

    /** Waits until the clients that were just started have done something that a kill could undo. */
    default void awaitWork(Findings findings) {}

    List<Client> clients();

    /** The producers that send one message after the other; they are among {@link #clients}, too. */
    List<? extends Probe> serialProducers();

    /** The consumer that measures gaps; it is not among {@link #clients}. */
    Probe watcher();

    /** What was sent to each log group that has to keep up with the producers. */
    default List<GroupLedger> groups() {
        return List.of();
    }

    FailedCalls failedCalls();

    long acknowledged();

    /** For each partition, the end of what has been acknowledged. */
    List<Long> acknowledgedEnds();

    /** Messages that were found twice and may be. */
    long duplicated();

    default QueueReport queueReport() {
        return QueueReport.NONE;
    }

    /** The topics of which nothing is ever deleted, so that each node has all of their logs in the end. */
    default List<String> wholeTopics() {
        return List.of();
    }

    /** Checks what came since the last check, while {@link #clients} rest. */
    void check(Connection connection, Findings findings);

    /** Checks what came since the last check, and then all that is kept once more. */
    void checkAll(Connection connection, Findings findings);

    /** Brings all work to its end; before the last check, while the server is there. */
    void end(Connection connection, Findings findings, PrintStream progress);
}
