package io.mq.kafka;

import static io.mq.kafka.StubRequests.PRODUCE;
import static io.mq.kafka.StubRequests.SYNC;
import static io.mq.kafka.StubRequests.produce;
import static io.mq.kafka.StubRequests.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.client.ClientDescription;
import io.mq.core.broker.client.ClientInfo;
import io.mq.core.broker.client.KafkaTraffic.Outcome;
import io.mq.core.error.BrokerException;
import io.mq.core.error.StartupException;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.tls.NodeTls;
import io.mq.kafka.StubRequests.Pending;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the order of requests and responses, and what a connection may hold. No test may leak memory. */
class ConnectionTest {

    private static final int MIB = 1 << 20;

    private static final StubRequests handlers = new StubRequests();

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with("mq.limits.in-flight-bytes-max=4MiB", "mq.kafka.connections-max=8")
            .serving(node -> handlers.apis());

    private static MemoryAccount memory(Share share) {
        return kafka.broker().memory().account(share);
    }

    @AfterEach
    void memoryIsReleased() throws Exception {
        kafka.closeClients();
        await().untilAsserted(() -> assertThat(
                        Arrays.asList(Share.KAFKA_REQUESTS, Share.KAFKA_RESPONSES, Share.CONNECTIONS))
                .allSatisfy(share ->
                        assertThat(memory(share).used()).as(share.label()).isZero()));
        assertThat(handlers.isEmpty()).isTrue();
    }

    private static void assertServed(RawClient client) {
        ApiVersionsResponseData response = client.call(new ApiVersionsRequestData(), 0);
        assertThat(response.errorCode()).isZero();
    }

    @Test
    void produceRequestsOverlapAndAreAnsweredInOrder() throws Exception {
        RawClient client = kafka.connect();
        client.send(produce(100_000).setTimeoutMs(1), PRODUCE);
        client.send(produce(10).setTimeoutMs(2), PRODUCE);
        client.send(sync(), SYNC);
        Pending first = handlers.next();
        Pending second = handlers.next();
        assertThat(((ProduceRequestData) first.request()).timeoutMs()).isEqualTo(1);

        second.response().complete(new ProduceResponseData().setThrottleTimeMs(2));
        assertServed(kafka.connect());
        assertThat(handlers.isEmpty())
                .as("another request waits for the produce requests")
                .isTrue();
        first.response().complete(new ProduceResponseData().setThrottleTimeMs(1));
        handlers.next().response().complete(new SyncGroupResponseData());

        assertThat(client.receiveResponse().throttleTimeMs()).isEqualTo(1);
        assertThat(client.receiveResponse().throttleTimeMs()).isEqualTo(2);
        assertThat(client.receiveResponse().data()).isInstanceOf(SyncGroupResponseData.class);
    }

    @Test
    void requestsWithoutResponsesAreServedAlthoughTheClientHasClosed() throws Exception {
        RawClient client = kafka.connect();
        for (int i = 0; i < 200; i++) {
            client.sendOneWay(produce(10).setAcks((short) 0).setTimeoutMs(i), PRODUCE);
        }
        client.close();

        for (int i = 0; i < 200; i++) {
            Pending pending = handlers.next();
            assertThat(((ProduceRequestData) pending.request()).timeoutMs()).isEqualTo(i);
            pending.call().omitResponse();
            pending.response().complete(null);
        }
    }

    @Test
    void failureOfAHandlerBecomesItsErrorResponseAndIsCounted() throws Exception {
        RawClient client = kafka.connect();
        client.send(produce(10), PRODUCE);
        handlers.next().response().completeExceptionally(BrokerException.notLeading("ask n2"));
        client.send(sync(), SYNC);
        handlers.next().response().completeExceptionally(BrokerException.notLeading("ask n2"));

        assertThat(client.receiveResponse().errorCounts()).containsOnlyKeys(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(client.receiveResponse().errorCounts()).containsOnlyKeys(Errors.NOT_COORDINATOR);
        assertThat(kafka.sessions().clients().kafka().requests())
                .containsKey(new Outcome("SyncGroup", "NOT_COORDINATOR"));
    }

    @Test
    void failureWithoutAResponseClosesTheConnection() throws Exception {
        RawClient client = kafka.connect();
        client.sendOneWay(produce(10).setAcks((short) 0), PRODUCE);
        handlers.next().response().completeExceptionally(BrokerException.notLeading("ask n2"));

        assertThat(client.isClosedByServer()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ffffffff",
                "7fffffff",
                "00000000",
                "160301020001",
                "100000000000000300000001ffffffff00010000000000000000",
                "100000000000000900000001ffffffffffffff",
                "0000000100",
                "474554202f20485454502f312e310d0a",
                "0000000a7fff000000000001ffff",
                "0000000a0000000200000001ffff",
                "0000000a0012ffff00000001ffff",
                "000000160000000300000001ffffffff0001000000007fffffff"
            })
    void malformedFrameClosesOnlyItsOwnConnection(String hex) {
        RawClient bystander = kafka.connect();
        RawClient client = kafka.connect();
        long before = kafka.sessions().clients().kafka().malformedRequests();

        client.sendBytes(HexFormat.of().parseHex(hex));

        assertThat(client.isClosedByServer()).isTrue();
        assertThat(kafka.sessions().clients().kafka().malformedRequests()).isEqualTo(before + 1);
        assertServed(bystander);
    }

    @Test
    void requestWithTooManyElementsIsRefused() {
        ProduceRequestData request = produce(0);
        request.topicData().iterator().next().setPartitionData(Collections.nCopies(40_000, new PartitionProduceData()));
        RawClient client = kafka.connect();

        client.send(request, PRODUCE);

        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void largeRequestWaitsForMemoryWhileSmallOnesPass() throws Exception {
        kafka.connect().send(produce(3 * MIB), PRODUCE);
        Pending holder = handlers.next();
        RawClient waiter = kafka.connect();
        var sent = CompletableFuture.runAsync(() -> waiter.send(produce(2 * MIB), PRODUCE));
        await().until(() -> memory(Share.KAFKA_REQUESTS).waiting() == 1);

        assertServed(kafka.connect());
        assertThat(handlers.isEmpty()).isTrue();

        holder.response().complete(new ProduceResponseData());
        handlers.next().response().complete(new ProduceResponseData());
        sent.join();
    }

    @Test
    void closingEndsTheWaitForMemoryAndClosesTheState() throws Exception {
        kafka.connect().send(sync(), SYNC);
        Pending holder = handlers.next();
        assertThat(holder.call().tryReserve(4 * MIB)).isTrue();
        RawClient client = kafka.connect();
        client.send(sync(), SYNC);
        Pending pending = handlers.next();
        CompletableFuture<Void> reserved = pending.call().reserve(MIB);
        assertThat(pending.call().tryReserve(100_000))
                .as("a small response passes")
                .isTrue();
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        pending.call().onCancel(() -> cancelled.complete(true));
        pending.call().state(AutoCloseable.class, () -> () -> closed.complete(true));

        client.close();

        await().until(() -> reserved.isCompletedExceptionally() && cancelled.isDone() && closed.isDone());
        assertThat(memory(Share.KAFKA_RESPONSES).waiting()).isZero();
        pending.response().complete(new SyncGroupResponseData());
        holder.response().complete(new SyncGroupResponseData());
    }

    @Test
    void throttledConnectionStartsNoRequestUntilThePauseIsOver() throws Exception {
        RawClient client = kafka.connect();
        client.send(sync(), SYNC);
        Pending pending = handlers.next();
        long start = System.nanoTime();
        long pause = TimeUnit.MILLISECONDS.toNanos(200);
        assertThat(pending.call().throttle(pause)).isBetween(200, 201);
        pending.response().complete(new SyncGroupResponseData());
        client.receiveResponse();

        assertServed(client);

        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(pause);
    }

    @Test
    void connectionIsListedAndAnOperatorCanCloseIt() throws Exception {
        RawClient client = kafka.connect();
        client.call(new ApiVersionsRequestData().setClientSoftwareName("lib").setClientSoftwareVersion("1.2"), 3);
        client.send(sync(), SYNC);
        handlers.next().response().complete(new SyncGroupResponseData());
        client.receiveResponse();

        ClientInfo listed = kafka.sessions().clients().report().stream()
                .map(ClientDescription::info)
                .findFirst()
                .orElseThrow();
        assertThat(listed.protocol()).isEqualTo(ClientInfo.Protocol.KAFKA);
        assertThat(listed.userAgent()).isEqualTo("raw lib/1.2");
        kafka.broker().clients().disconnect(listed).join();

        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void connectionsBeyondTheLimitAreClosed() {
        for (int i = 0; i < 8; i++) {
            assertServed(kafka.connect());
        }

        assertThat(kafka.connect().isClosedByServer()).isTrue();
    }

    @Test
    void bindErrorNamesTheAddressAndTheOption() {
        assertThatThrownBy(
                        () -> KafkaServer.start(kafka.configuration(), kafka.broker(), kafka.sessions(), NodeTls.NONE))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(kafka.bootstrapServers(), "already in use", "--kafka-addr");
    }

    @Test
    @Tag("slow")
    void halfSentFrameAndUnreadResponseGiveUpTheirMemoryToOthers() throws Exception {
        RawClient sender = kafka.connect();
        sender.sendBytes(ByteBuffer.allocate(100).putInt(3 * MIB).array());
        await().until(() -> memory(Share.KAFKA_REQUESTS).used() >= 3 * MIB);
        RawClient reader = kafka.connect();
        reader.socket().setReceiveBufferSize(4096);
        reader.send(sync(), SYNC);
        handlers.next().response().complete(new SyncGroupResponseData().setAssignment(new byte[6 * MIB]));
        await().until(() -> memory(Share.KAFKA_RESPONSES).used() >= 6 * MIB);

        RawClient other = kafka.connect();
        other.send(produce(2 * MIB), PRODUCE);
        Pending pending = handlers.next();
        pending.call().reserve(MIB).get(TestKafka.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        pending.response().complete(new ProduceResponseData());

        assertThat(other.receiveResponse().data()).isInstanceOf(ProduceResponseData.class);
        assertThat(sender.isClosedByServer()).isTrue();
    }
}
