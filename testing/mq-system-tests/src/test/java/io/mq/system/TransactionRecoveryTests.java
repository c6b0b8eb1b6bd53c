package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.cli.TestShell;
import io.mq.client.DeliveryState;
import io.mq.client.Message;
import io.mq.client.MessagePlace;
import io.mq.client.MqClient;
import io.mq.client.MqXaResource;
import io.mq.client.QueueReceiver;
import io.mq.client.ReceiverConfig;
import io.mq.client.Transaction;
import io.mq.jms.internal.spi.NamedXid;
import io.mq.system.chaos.transaction.TransactionWorkload;
import io.mq.system.chaos.workload.Connection;
import io.mq.system.chaos.workload.FailoverClients;
import io.mq.system.chaos.workload.Findings;
import io.mq.system.chaos.workload.Workload;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests transactions across a SIGKILL of the server. They share the kill of {@link RestartIT}, to save a start. */
abstract class TransactionRecoveryTests {

    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final NamedXid COMMITTED = new NamedXid("committed");
    private static final NamedXid ROLLED_BACK = new NamedXid("rolled-back");
    private static final NamedXid FORCED = new NamedXid("forced");

    private final Workload workload = TransactionWorkload.ofOneServer(1);
    private final Findings findings = new Findings(System.out);
    private ServerProcess server;
    private MqClient client;
    private List<String> recovered;

    /** Runs {@code kill} while transactions are open and prepared, and then restarts the server. */
    void restartDuringTransactions(Runnable kill) throws IOException, XAException {
        server = SharedServer.running();
        List<String> addresses = List.of(server.grpcAddress());
        try (Connection connection = new Connection(server.grpcAddress(), Login.NONE);
                FailoverClients producers = new FailoverClients(Login.NONE);
                MqClient before = MqClient.forAddresses(addresses).build()) {
            prepare(before, FORCED);
            workload.create(connection);
            workload.resume(addresses, Login.NONE, findings);
            workload.clients().forEach(producer -> producers.start(producer, addresses, WAIT));
            workload.awaitWork(findings);
            prepare(before, ROLLED_BACK);
            prepare(before, COMMITTED);
            kill.run();
        }
        server = SharedServer.running();
        client = MqClient.forAddresses(addresses).build();
        recovered = Stream.of(client.xaResource().recover(XAResource.TMSTARTRSCAN))
                .map(xid -> new String(xid.getGlobalTransactionId(), StandardCharsets.UTF_8))
                .toList();
    }

    /** Prepares a branch that acks "input" and publishes "output", in a topic and group of its name. */
    private static void prepare(MqClient client, NamedXid branch) throws XAException {
        client.admin().createTopic(branch.name(), 1).join();
        client.producer(branch.name()).send(Message.of("input")).join();
        MqXaResource resource = client.xaResource();
        resource.start(branch, XAResource.TMNOFLAGS);
        try (QueueReceiver receiver = client.receiver(
                ReceiverConfig.group(branch.name(), branch.name()).build())) {
            Transaction transaction = resource.transaction().orElseThrow();
            transaction.ack(receiver.poll(WAIT).orElseThrow());
            transaction.send(branch.name(), Message.of("output"));
        }
        resource.end(branch, XAResource.TMSUCCESS);
        resource.prepare(branch);
    }

    @AfterAll
    void stopTransactions() {
        // After a failure, the workload would otherwise disturb the next classes on the shared server.
        workload.close();
        client.close();
    }

    @Test
    void recoveryFindsThePreparedBranches() {
        assertThat(recovered).contains(COMMITTED.name(), ROLLED_BACK.name(), FORCED.name());
    }

    @Test
    void preparedBranchHoldsItsMessageUntilItCommits() throws XAException {
        assertThat(client.admin()
                        .explain(COMMITTED.name(), COMMITTED.name(), new MessagePlace(0, 0))
                        .join()
                        .state())
                .isEqualTo(DeliveryState.PREPARED);

        client.xaResource().commit(COMMITTED, false);

        assertOnlyMessage(COMMITTED, "output");
    }

    @Test
    void rollbackRedeliversTheInput() throws XAException {
        client.xaResource().rollback(ROLLED_BACK);

        assertOnlyMessage(ROLLED_BACK, "input");
    }

    @Test
    void operatorForcesAndForgetsAnOutcome(@TempDir Path home) {
        TestShell mq = TestShell.in(home, server.httpUrl());
        String xid = "1:" + HexFormat.of().formatHex(FORCED.getGlobalTransactionId()) + ":01";
        assertThat(mq.run("transaction list").ok()).containsPattern(xid + " +prepared .* forced");
        mq.run("transaction forget " + xid).failed(1);

        mq.run("transaction commit " + xid).ok();

        assertOnlyMessage(FORCED, "output");
        assertThat(mq.run("transaction rollback " + xid).failed(1)).contains("already committed");
        assertThatThrownBy(() -> client.xaResource().rollback(FORCED))
                .hasFieldOrPropertyWithValue("errorCode", XAException.XA_HEURCOM);
        mq.run("transaction forget " + xid).ok();
        assertThat(mq.run("transaction list").ok()).doesNotContain(xid);
    }

    @Test
    void consumersWorkersAndReceiversMoveEachMessageExactlyOnce() {
        try (Connection connection = new Connection(server.grpcAddress(), Login.NONE)) {
            workload.publishFirst(connection);
            workload.end(connection, findings, System.out);
            workload.checkAll(connection, findings);
        }

        assertThat(findings.lost()).as("lost").isZero();
        assertThat(findings.reorderedCount())
                .as("stored twice, or despite a rollback")
                .isZero();
    }

    private void assertOnlyMessage(NamedXid branch, String payload) {
        try (QueueReceiver receiver = client.receiver(
                ReceiverConfig.group(branch.name(), branch.name()).build())) {
            assertThat(receiver.poll(WAIT).orElseThrow().payloadText()).isEqualTo(payload);
            assertThat(receiver.poll(Duration.ZERO)).isEmpty();
        }
    }
}
