package io.mq.client;

import static io.mq.client.WithRealBroker.HOUR;
import static io.mq.client.WithRealBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.mq.client.internal.support.Times;
import io.mq.proto.ConsumeReady;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Drained;
import io.mq.proto.Failed;
import io.mq.proto.Heartbeat;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.SettleResponse;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.SharedFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the lease rules against a scripted server. The token {@code 7#2} is the second attempt at offset 7. */
@Timeout(90)
class WorkerLeasesTest {

    private static final Logger HOLDS = Logger.getLogger(QueueWorker.class.getName() + ".holds");

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> nackDelays = new CopyOnWriteArrayList<>();
    private final List<String> results = new CopyOnWriteArrayList<>();
    private final List<Object> holds = new CopyOnWriteArrayList<>();
    private final List<LeasedMessage> started = new CopyOnWriteArrayList<>();
    private final Set<String> refusedTokens = ConcurrentHashMap.newKeySet();
    private final Semaphore returns = new Semaphore(0);
    private final List<ConsumeResponse.Builder> withheld = new ArrayList<>();
    private final FakeServer server = FakeServer.start(new Server().bindService());
    private final MqClient client =
            MqClient.forAddress("localhost", server.port()).build();
    private volatile boolean isAnswering = true;
    private volatile int maxAttempts;
    private volatile Duration heartbeatInterval = Duration.ZERO;
    private volatile StreamObserver<ConsumeResponse> stream;
    private QueueWorker worker;

    private final class Server extends MessageQueueServiceGrpc.MessageQueueServiceImplBase {
        @Override
        public StreamObserver<ConsumeRequest> consume(StreamObserver<ConsumeResponse> responses) {
            stream = responses;
            respond(ConsumeResponse.newBuilder()
                    .setReady(ConsumeReady.newBuilder()
                            .setHeartbeatInterval(Times.toProto(heartbeatInterval))
                            .setMaxAttempts(maxAttempts)));
            return new StreamObserver<>() {
                @Override
                public void onNext(ConsumeRequest request) {
                    handle(request);
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }

    @BeforeEach
    void recordHolds() {
        HOLDS.setFilter(hold -> !holds.add(hold.getParameters()[1]));
    }

    @AfterEach
    void stop() {
        HOLDS.setFilter(null);
        if (worker != null) {
            worker.close(Duration.ZERO);
        }
        returns.release(100);
        client.close();
        server.close();
    }

    @Test
    void redeliveryJoinsTheRunningListenerAndIsRenewed() {
        startJob(leased(1, 0));

        send(leased(2, 0).setLease(Times.toProto(Duration.ofMillis(100))));
        awaitRequests("RENEW 0#2");
        returns.release();

        eventually(() -> assertThat(results).containsExactly("0#1 DONE"));
        assertThat(requests).contains("ACK 0#2").doesNotContain("ACK 0#1");
        awaitStarted("0#1");
    }

    @Test
    void redeliveredKeyRunContinuesWhereTheListenerIs() {
        isAnswering = false;
        startJob(leased(1, 0, 1, 2));
        returns.release();
        awaitStarted("0#1", "1#1");
        awaitRequests("ACK 0#1");

        send(leased(2, 0, 1, 2));
        answer();
        awaitRequests("ACK 0#2");
        awaitStarted("0#1", "1#1");
        returns.release(2);

        awaitRequests("ACK 0#2", "ACK 1#2", "ACK 2#2");
        awaitStarted("0#1", "1#1", "2#2");
        eventually(() -> assertThat(results).containsExactly("0#1 DONE", "1#1 DONE", "2#2 DONE"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void jobWhoseAckWasRefusedRunsAgainOnlyIfItsAttemptsWereReset(boolean isReset) {
        refusedTokens.add("0#2");
        returns.release(2);
        startJob(leased(2, 0));
        eventually(() -> assertThat(results).containsExactly("0#2 LEASE_LOST"));

        send(leased(isReset ? 1 : 3, 0));

        awaitRequests(isReset ? "ACK 0#1" : "ACK 0#3");
        assertThat(started).hasSize(isReset ? 2 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostLeaseRepeatsTheJobOnlyIfTheListenerNoticed(boolean notices) {
        startJob(leased(1, 0));
        refusedTokens.add("0#1");
        disconnect();
        awaitRequests("RENEW 0#1", "credit 19");
        assertThat(notices && started.get(0).isLeaseLost()).isEqualTo(notices);

        send(leased(2, 0));
        send(leased(1, 9));
        awaitStarted("0#1", "9#1");
        assertThat(started.get(0).isLeaseLost()).isEqualTo(notices);
        returns.release(3);

        if (notices) {
            awaitRequests("RELEASE 0#2");
            send(leased(2, 0));
        }
        awaitRequests("ACK 0#2");
        assertThat(requests).doesNotContain("ACK 0#1");
        assertThat(started).hasSize(notices ? 3 : 2);
    }

    @Test
    void leaseEndsByTheWorkersClockAndTheReturnIsNoAck() {
        startJob(leased(1, 0));
        isAnswering = false;
        send(leased(2, 0).setLease(Times.toProto(Duration.ofMillis(100))));
        awaitRequests("RENEW 0#2");

        eventually(() -> assertThat(started.get(0).isLeaseLost()).isTrue());
        answer();
        returns.release();

        awaitRequests("RELEASE 0#2");
    }

    @Test
    void failureThatIsSentAfterAReconnectRevivesItsLeaseFirst() {
        isAnswering = false;
        worker = client.worker(config().build(), message -> {
            throw SettleException.reject("no address");
        });
        send(leased(1, 0, 1));
        awaitRequests("REJECT 0#1");

        disconnect();

        awaitRequests("RENEW 0#1", "RENEW 1#1", "RELEASE 1#1", "REJECT 0#1");
        answer();
        eventually(() -> assertThat(results).hasSize(1));
    }

    @Test
    void creditWaitsForTheRenewalsAfterAReconnect() {
        startJob(leased(1, 0));
        isAnswering = false;
        disconnect();
        awaitRequests("RENEW 0#1");

        assertThat(requests).containsExactly("credit 20", "RENEW 0#1");
        assertThat(started.get(0).isLeaseLost()).isFalse();
        answer();
        awaitRequests("credit 19");
    }

    @Test
    @Tag("slow")
    void timeLimitInterruptsOnlyItsOwnJobAndCountsTheAttempt() {
        List<Boolean> flags = new CopyOnWriteArrayList<>();
        worker = client.worker(config().build(), message -> {
            started.add(message);
            if (message.offset() == 0) {
                try {
                    returns.acquire();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            flags.add(Thread.currentThread().isInterrupted());
            flags.add(message.isLeaseLost());
        });
        startJobWithTimeLimit();
        send(leased(1, 1));

        awaitRequests("NACK " + tokenOf(started.get(0)));
        awaitRequests("ACK 1#1");
        assertThat(flags).containsExactly(true, true, false, false);
        assertThat(nackDelays).containsExactly("backoff");
    }

    @ParameterizedTest
    @CsvSource({"0, NACK", "50, NACK", "60, RELEASE"})
    @Tag("slow")
    void delayThatIsRequestedAfterTheTimeLimitIsSentUnlessItWouldEndTheJob(int joinedAttempt, String action) {
        maxAttempts = 60;
        worker = client.worker(config().concurrency(2).prefetch(2).build(), message -> {
            started.add(message);
            returns.acquireUninterruptibly();
            throw SettleException.nack(HOUR, "later");
        });
        startJobWithTimeLimit();
        eventually(() -> assertThat(started.get(0).isLeaseLost()).isTrue());
        if (joinedAttempt > 0) {
            requests.clear();
            send(leased(joinedAttempt, 0));
            awaitRequests("credit 1");
        }

        returns.release();

        awaitRequests(action + " " + (joinedAttempt > 0 ? "0#" + joinedAttempt : tokenOf(started.get(0))));
        assertThat(nackDelays).isEqualTo(action.equals("NACK") ? List.of("PT1H") : List.of());
    }

    @Test
    @Tag("slow")
    void rollbackAfterTheTimeLimitKeepsTheBackoff() {
        QueueReceiver receiver = client.receiver(ReceiverConfig.group("g", "t").build());
        // A busy machine may not poll the message within a tenth of the limit.
        for (int attempt = 1; started.isEmpty(); attempt++) {
            receiver.pollBuffered().ifPresent(started::add);
            send(leased(attempt, 0).setTimeLimit(Times.toProto(Duration.ofSeconds(attempt))));
            receiver.poll(Duration.ofSeconds(1)).ifPresent(started::add);
        }
        eventually(() -> assertThat(started.get(0).isLeaseLost()).isTrue());

        receiver.redeliver(List.of(started.get(0)));

        eventually(() -> assertThat(nackDelays).containsExactly("backoff"));
    }

    @Test
    @Tag("slow")
    void listenerThatIgnoresTheTimeLimitKeepsItsRedeliveryInOneSlot() {
        worker = client.worker(config().concurrency(2).prefetch(2).build(), message -> {
            started.add(message);
            returns.acquireUninterruptibly();
        });
        startJobWithTimeLimit();
        eventually(() -> assertThat(started.get(0).isLeaseLost()).isTrue());
        requests.clear();

        send(leased(50, 0).setTimeLimit(Times.toProto(Duration.ofMillis(100))));
        awaitRequests("credit 1");
        send(leased(51, 0));
        awaitRequests("credit 1", "credit 1");
        returns.release();

        awaitRequests("RELEASE 0#51");
        assertThat(requests).doesNotContain("RELEASE 0#50");
        assertThat(started).hasSize(1);
    }

    @Test
    @Tag("slow")
    void jobThatExpiredInTheSocketStartsOnlyIfItsLeaseIsRevived() {
        refusedTokens.add("0#1");
        work(config());
        ReceiveResponse.Builder leased = leased(1, 0).addMessages(leased(1, 1).getMessages(0));

        sendDuringPause(leased);

        awaitRequests("RENEW 0#1", "RENEW 1#1");
        awaitStarted("1#1");
    }

    @Test
    @Tag("slow")
    void receiverDoesNotReturnAMessageThatExpiredInTheSocket() {
        isAnswering = false;
        QueueReceiver receiver = client.receiver(ReceiverConfig.group("g", "t").build());
        assertThat(receiver.pollBuffered()).isEmpty();

        sendDuringPause(leased(1, 0));
        awaitRequests("RENEW 0#1");

        assertThat(receiver.pollBuffered()).isEmpty();
        answer();
        awaitRequests("RELEASE 0#1");
    }

    @Test
    void jobThatWaitsTooLongIsReleasedAndNotFetchedAgain() {
        work(config().prefetch(5));
        send(leased(1, 0));
        awaitStarted("0#1");

        send(leased(1, 1).setTimeLimit(Times.toProto(Duration.ofMillis(100))));
        awaitRequests("RELEASE 1#1");
        returns.release();

        awaitRequests("ACK 0#1");
        assertThat(requests).startsWith("credit 5", "revoke", "RELEASE 1#1");
        awaitStarted("0#1");
    }

    @Test
    void receiverReleasesMessagesThatWaitTooLongAndPrefetchesNothingWithOneAttempt() {
        maxAttempts = 1;
        QueueReceiver receiver = client.receiver(ReceiverConfig.group("g", "t").build());
        assertThat(receiver.pollBuffered()).isEmpty();
        awaitRequests("credit 1");

        send(leased(1, 0).setTimeLimit(Times.toProto(Duration.ofMillis(100))));

        awaitRequests("RELEASE 0#1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneAttemptTurnsOffOnlyTheDefaultPrefetch(boolean isDefault) {
        maxAttempts = 1;
        work(isDefault ? config() : config().prefetch(10));

        awaitRequests(isDefault ? "credit 1" : "credit 10");
    }

    @Test
    @Tag("slow")
    void idleWorkerGivesItsCreditBackUntilAMessageArrives() {
        work(config());
        awaitRequests("credit 10", "revoke", "credit 1");

        send(leased(1, 0));

        awaitRequests("credit 9");
    }

    @Test
    @Tag("slow")
    void longRunOfOneKeyLeavesCreditForTheFreeThreads() {
        work(config().concurrency(3));

        send(leased(1, 0, 1, 2, 3));

        awaitRequests("credit 30", "revoke", "credit 2");
        awaitStarted("0#1");
    }

    @Test
    @Tag("slow")
    void workerKeepsItsCreditWhileASettlementIsUnanswered() {
        isAnswering = false;
        returns.release();
        work(config());
        send(leased(1, 0));
        awaitRequests("ACK 0#1");
        requests.clear();

        await().during(Duration.ofSeconds(7)).atMost(Duration.ofMinutes(1)).until(() -> !requests.contains("revoke"));
        answer();

        awaitRequests("revoke");
    }

    @Test
    void workerDetachesFromASilentServer() {
        startJob(leased(1, 0));
        heartbeatInterval = Duration.ofMillis(50);

        disconnect();

        awaitRequests("detach", "RENEW 0#1");
    }

    @Test
    void holdReasonIsLoggedWhenItChanges() {
        work(config());

        for (String reason : List.of("paused", "paused", "", "paused", "tripped")) {
            respond(ConsumeResponse.newBuilder()
                    .setHeartbeat(Heartbeat.newBuilder().setHoldReason(reason)));
        }

        eventually(() -> assertThat(holds).containsExactly("paused", "paused", "tripped"));
    }

    @Test
    void messageForTestsHasItsContentAndCanLoseItsLease() {
        LeasedMessage message = LeasedMessage.forTest(
                Message.of("hello").withKey("k").withHeader("to", "ann"), "mails", new MessagePlace(1, 7), 3);

        assertThat(tokenOf(message)).isEqualTo("7#3");
        assertThat(message.payloadText()).isEqualTo("hello");
        assertThat(message.header("to")).contains("ann");
        assertThat(message.key()).isPresent();
        assertThat(message.isLeaseLost()).isFalse();
        message.loseLease();
        assertThat(message.isLeaseLost()).isTrue();
    }

    private WorkerConfig.Builder config() {
        return WorkerConfig.group("g", "t")
                .settlementListener((message, state, failure) ->
                        results.add(tokenOf(message) + " " + (failure == null ? state : failure.reason())));
    }

    private void work(WorkerConfig.Builder config) {
        worker = client.worker(config.build(), message -> {
            started.add(message);
            returns.acquire();
        });
        eventually(() -> assertThat(requests).isNotEmpty());
    }

    /** Leaves a thread free, on which a redelivery could run. */
    private void startJob(ReceiveResponse.Builder leased) {
        work(config().concurrency(2).prefetch(20));
        send(leased);
        eventually(() -> assertThat(started).hasSize(1));
    }

    private void startJobWithTimeLimit() {
        // A busy machine may not start the job within a tenth of the limit.
        for (int attempt = 1; started.isEmpty(); attempt++) {
            String release = "RELEASE 0#" + attempt;
            send(leased(attempt, 0).setTimeLimit(Times.toProto(Duration.ofSeconds(attempt))));
            eventually(() ->
                    assertThat(!started.isEmpty() || requests.contains(release)).isTrue());
        }
    }

    /** Sends a lease that expires in the socket, while the client's event loop is blocked. */
    private void sendDuringPause(ReceiveResponse.Builder leased) {
        client.connection().loop().later(() -> {
            send(leased.setLease(Times.toProto(Duration.ofSeconds(1))));
            Uninterruptibles.sleepUninterruptibly(1100, TimeUnit.MILLISECONDS);
        });
    }

    /** Returns a run of one key. */
    private ReceiveResponse.Builder leased(int attempt, long... offsets) {
        ReceiveResponse.Builder leased = ReceiveResponse.newBuilder()
                .setLease(Times.toProto(HOUR))
                .setMaxAttempts(maxAttempts)
                .setShared(SharedFields.newBuilder().setTopic("t").setTokenSuffix("#" + attempt));
        for (long offset : offsets) {
            leased.addMessagesBuilder()
                    .setOffset(offset)
                    .setDeliveryAttempt(attempt)
                    .setKey(ByteString.copyFromUtf8("k" + offsets[0]));
        }
        return leased;
    }

    private static String tokenOf(LeasedMessage message) {
        return message.offset() + "#" + message.attempt();
    }

    private void awaitStarted(String... tokens) {
        eventually(() -> assertThat(started).map(WorkerLeasesTest::tokenOf).containsExactly(tokens));
    }

    private void awaitRequests(String... expected) {
        eventually(() -> assertThat(requests).containsSubsequence(expected));
    }

    private synchronized void handle(ConsumeRequest request) {
        if (request.hasCredit()) {
            requests.add(
                    request.getCredit().getRevoke()
                            ? "revoke"
                            : "credit " + request.getCredit().getMessages());
        } else if (request.hasDetach()) {
            requests.add("detach");
        } else if (request.hasDrain()) {
            respond(ConsumeResponse.newBuilder().setDrained(Drained.getDefaultInstance()));
        } else if (request.hasSettle()) {
            SettleResponse.Builder settled = SettleResponse.newBuilder();
            request.getSettle().getSettlementsList().forEach(each -> settled.addResults(settle(each)));
            withheld.add(ConsumeResponse.newBuilder().setSettled(settled));
            if (isAnswering) {
                answer();
            }
        }
    }

    private SettleResult.Builder settle(Settlement settlement) {
        if (settlement.getAction() == Settlement.Action.NACK) {
            nackDelays.add(
                    settlement.hasDelay() ? Times.of(settlement.getDelay()).toString() : "backoff");
        }
        requests.add(settlement.getAction() + " " + settlement.getToken());
        SettleResult.Builder result = SettleResult.newBuilder().setToken(settlement.getToken());
        return refusedTokens.contains(settlement.getToken())
                ? result.setFailed(Failed.newBuilder()
                        .setCode(Status.Code.FAILED_PRECONDITION.value())
                        .setReason("LEASE_LOST"))
                : result.setState(io.mq.proto.DeliveryState.DONE);
    }

    private synchronized void answer() {
        isAnswering = true;
        withheld.forEach(this::respond);
        withheld.clear();
    }

    private synchronized void disconnect() {
        withheld.clear();
        stream.onError(Status.UNAVAILABLE.asException());
    }

    private void send(ReceiveResponse.Builder leased) {
        respond(ConsumeResponse.newBuilder().setLeased(leased));
    }

    private synchronized void respond(ConsumeResponse.Builder response) {
        stream.onNext(response.build());
    }
}
