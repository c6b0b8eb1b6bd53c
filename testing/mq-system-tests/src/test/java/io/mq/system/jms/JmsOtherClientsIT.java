package io.mq.system.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.TestShell;
import io.mq.client.Admin;
import io.mq.client.DeliveryState;
import io.mq.client.LeasedMessage;
import io.mq.client.MessagePlace;
import io.mq.client.Producer;
import io.mq.client.QueueAdmin;
import io.mq.client.QueueWorker;
import io.mq.client.WorkerConfig;
import io.mq.system.SharedServer;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JMS destinations are ordinary topics and queue groups for gRPC, REST and operators. */
class JmsOtherClientsIT extends WithJms {
    private HttpRequest.Builder request(String path) throws IOException {
        return HttpRequest.newBuilder(URI.create(SharedServer.running().httpUrl() + "/api/v1/topics/" + name + path));
    }

    private static String call(HttpRequest.Builder request) throws Exception {
        var response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
        return response.body();
    }

    @Test
    void theCommandLineGivesTheNameToUseForAQueueWithASlash(@TempDir Path home) throws Exception {
        send(session, session.createQueue("jms/bad"), "a");
        TestShell mq = TestShell.in(home, SharedServer.running().httpUrl());

        for (String command :
                List.of("topic describe %s", "group describe %s", "dlq list %s", "publish %s b", "consume %s -e")) {
            assertThat(mq.run(command.formatted("jms/bad")).errors())
                    .as(command)
                    .contains("use 'jms_2Fbad'");
            mq.run(command.formatted("jms_2Fbad")).ok();
        }
    }

    @Test
    void restAndGrpcReadWhatJmsSent() throws Exception {
        send(session, queue, "Größe");
        assertThat(call(request("/partitions/0/messages/0"))).isEqualTo("Größe");

        CompletableFuture<LeasedMessage> worked = new CompletableFuture<>();
        QueueWorker worker = client().worker(WorkerConfig.group(name, name).build(), worked::complete);
        assertThat(resultOf(worked).header("text")).contains("Größe");
        worker.close();
        assertQueueHolds();
    }

    @Test
    void jmsSelectsWhatRestAndGrpcSent() throws Exception {
        MessageConsumer consumer = session.createConsumer(queue, "amount > 5");
        call(request("/messages?header.amount=7&header.content-type=text/plain").POST(BodyPublishers.ofString("rest")));
        Producer producer = client().producer(name);
        producer.send(io.mq.client.Message.of("small").withHeader("amount", "1"))
                .join();
        producer.send(io.mq.client.Message.of("grpc").withHeader("amount", "9").withKey("k"))
                .join();

        assertThat(next(consumer)).isEqualTo("rest");
        Message bytes = consumer.receive(PATIENCE_MILLIS);
        assertThat(bytes.getBody(byte[].class)).asString(StandardCharsets.UTF_8).isEqualTo("grpc");
        assertThat(bytes.getStringProperty("JMSXGroupID")).isEqualTo("k");
    }

    @Test
    void anExistingTopicWithPartitionsServesAsAQueueAndKeepsItsLog() throws Exception {
        client().admin().createTopic(name, 3).join();
        send(session, queue, "a", "b", "c");

        MessageConsumer consumer = session.createConsumer(queue);
        assertThat(List.of(next(consumer), next(consumer), next(consumer))).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(call(request("/messages?encoding=utf8"))).contains("\"a\"", "\"b\"", "\"c\"");
    }

    @Test
    void aDeadLetterIsExplainedReadAndRedrivenEvenAfterItsExpiration() throws Exception {
        Session transacted = connect("maxAttempts=1").createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(queue);
        Message sent = session.createTextMessage("poison");
        // On a loaded machine, a message may expire before its first delivery.
        eventually(() -> {
            session.createProducer(queue).send(sent, DeliveryMode.PERSISTENT, 4, 500);
            return consumer.receiveNoWait() != null;
        });
        transacted.rollback();
        Admin admin = client().admin();
        QueueAdmin operator = admin.queue(name, name);
        eventually(() -> System.currentTimeMillis() > sent.getJMSExpiration());

        Message dead =
                session.createConsumer(session.createQueue(name + ".dlq")).receive(PATIENCE_MILLIS);
        assertThat(describe(dead)).isEqualTo("poison");
        MessagePlace place = new MessagePlace(0, dead.getLongProperty("mq.dead.offset"));
        assertThat(admin.explain(name, name, place).join().state()).isEqualTo(DeliveryState.DEAD);
        operator.redriveAll(100).join();
        assertThat(next(consumer)).isEqualTo("poison");
    }
}
