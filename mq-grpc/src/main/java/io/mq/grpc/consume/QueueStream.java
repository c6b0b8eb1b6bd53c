package io.mq.grpc.consume;

import io.grpc.stub.ServerCallStreamObserver;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Kind;
import io.mq.core.message.Bounds;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Membership;
import io.mq.core.session.Session;
import io.mq.grpc.flow.ConsumerCredit;
import io.mq.grpc.flow.OutboundFlow;
import io.mq.grpc.wire.ConsumeMessages;
import io.mq.grpc.wire.QueueMessages;
import io.mq.grpc.wire.RawResponse;
import io.mq.grpc.wire.WorkerResponses;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Drained;
import io.mq.proto.Heartbeat;
import io.mq.proto.PreviousStream;
import io.mq.proto.Settlement;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Handles a Consume call in queue mode. Sends leased messages to the worker and concurrently reads its settlements. */
public final class QueueStream extends WorkerCall<RawResponse> implements ConsumeCall.Mode {
    /**
     * The stream stops reading requests when this many settlements are outstanding. A settlement is outstanding while
     * it is in progress or its response is still in the send buffer. An ack range counts once for each message.
     */
    private static final int PENDING_SETTLEMENTS_MAX = 4000;

    /** How long a worker that must move to another node waits for its settlements. A healthy shard answers sooner. */
    private static final long LAST_SETTLEMENTS_MILLIS_MAX = 1_000;

    private final ConsumeConfig config;
    private final String client;
    private final ConsumerCredit credit = new ConsumerCredit();
    private final CompletableFuture<Void> mayDeliver = new CompletableFuture<>();

    /** Null until the first request arrives. */
    private ConsumeInit init;

    /** Read by delivery threads, which must not use {@link #init}. */
    private volatile boolean isCompact;

    private Future<?> heartbeats = CompletableFuture.completedFuture(null);

    /**
     * The number of settlements in progress, plus one for each settle request in progress. Counting the requests
     * ensures that empty requests also count towards the limit.
     */
    private int settling;

    /**
     * The number of settlements whose responses may still be in the send buffer, plus one for each request that carried
     * them, as in {@link #settling}.
     */
    private int unread;

    /** Completes when the worker has joined and all settle requests so far have been answered. */
    private CompletableFuture<Void> earlierRequests = mayDeliver;

    /** Requests after the first are read only once this is true, because joining may have to create the group. */
    private boolean isMember;

    private String holdReason = "";
    private boolean isDrainPending;
    private boolean isReading;
    private boolean isHalfClosed;

    /** Whether the stream ignores further requests, and ends once it has answered the earlier ones. */
    private boolean isEnding;

    public QueueStream(
            Session session,
            ServerCallStreamObserver<RawResponse> call,
            OutboundFlow outbound,
            Executor loop,
            ConsumeConfig config,
            String client) {
        super(session, call, outbound, loop, config.scheduler());
        this.config = config;
        this.client = client;
    }

    @Override
    public void onNext(ConsumeRequest request) {
        isReading = false;
        try {
            if (!hasEnded() && !isEnding) {
                handle(request);
                requestNext();
            }
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void handle(ConsumeRequest request) {
        switch (request.getRequestCase()) {
            case INIT -> begin(request.getInit());
            case CREDIT -> {
                if (request.getCredit().getRevoke()) {
                    credit.clear();
                } else {
                    requireNoDrain("credit");
                    credit.add(request.getCredit());
                    holdGroupCommit();
                }
                resume();
            }
            case DRAIN -> requestDrain();
            case DETACH -> sendAway(BrokerException.notLeading("the stream was detached; open a new one"));
            case SETTLE -> settle(request.getSettle().getSettlementsList());
            case COMMIT, RELEASE, READ, PROGRESS, LARGE_MESSAGE, REQUEST_NOT_SET ->
                throw Bounds.invalid(
                        "request", "must be one of init, credit, drain, settle and detach when ack_mode is QUEUE");
        }
    }

    private void begin(ConsumeInit requested) {
        ConsumeMessages.require(init == null, "init", "was sent twice; open another stream for another topic");
        init = ConsumeMessages.withConsumerId(requested, session);
        isCompact = init.getCompact();
        int prefetch = Bounds.require("prefetch", init.getPrefetch(), 0, GroupSettings.PREFETCH_MAX);
        join(QueueMessages.request(init, client), OptionalInt.of(prefetch == 0 ? Integer.MAX_VALUE : prefetch));
    }

    private void requestNext() {
        if (isMember && !isReading && !hasEnded() && settling + unread < PENDING_SETTLEMENTS_MAX) {
            isReading = true;
            call.request(1);
        }
    }

    private void settle(List<Settlement> settlements) {
        int weight = 1 + QueueMessages.countMessages(settlements);
        settling += weight;
        holdGroupCommit();
        CompletableFuture<?> answered = QueueMessages.settle(
                        session,
                        init.getTopics(0),
                        init.getConsumerGroup(),
                        settlements,
                        WorkerResponses::settled,
                        loop)
                .whenCompleteAsync(
                        (settled, failure) -> {
                            settling -= weight;
                            if (failure != null) {
                                fail(failure);
                            } else if (!hasEnded()) {
                                call.onNext(settled);
                                unread += call.isReady() ? 0 : weight;
                                completeIfSettled();
                                requestNext();
                            }
                        },
                        loop);
        earlierRequests = CompletableFuture.allOf(earlierRequests, answered);
    }

    private void requestDrain() {
        ConsumeMessages.require(init.getPrefetch() == 0, "drain", "applies only to credit; set prefetch to 0");
        requireNoDrain("drain");
        isDrainPending = true;
        var _ = earlierRequests.thenRunAsync(
                () -> drain(() -> {
                    isDrainPending = false;
                    credit.clear();
                    sendResponse(ConsumeResponse.newBuilder().setDrained(Drained.getDefaultInstance()));
                }),
                loop);
    }

    private void requireNoDrain(String field) {
        ConsumeMessages.require(!isDrainPending, field, "was sent during a drain; wait for the drained response");
    }

    private void sendResponse(ConsumeResponse.Builder response) {
        call.onNext(RawResponse.of(response.build()));
    }

    @Override
    void joined(Membership member) {
        ConsumeResponse.Builder ready =
                ConsumeMessages.ready(init.getConsumerId(), config.heartbeatInterval(), 0).toBuilder();
        ready.getReadyBuilder()
                .setStreamId(member.streamId())
                .setMaxAttempts(member.terms().maxAttempts())
                .setAcceptsAckRanges(true)
                .setAcceptsRevoke(true);
        sendResponse(ready);
        heartbeats = config.everyHeartbeat(() -> loop.execute(this::sendHeartbeat));
        if (init.hasPreviousStream()) {
            replace(init.getPreviousStream(), member);
        } else {
            mayDeliver.complete(null);
        }
        isMember = true;
        if (!holdReason.isEmpty()) {
            sendHeartbeat();
        }
        // This must come last, because gRPC passes buffered requests to onNext before it returns.
        requestNext();
    }

    @Override
    public void held(String reason) {
        loop.execute(() -> {
            holdReason = reason;
            sendHeartbeat();
        });
    }

    private void sendHeartbeat() {
        if (isMember && !hasEnded() && call.isReady()) {
            sendResponse(ConsumeResponse.newBuilder()
                    .setHeartbeat(Heartbeat.newBuilder().setHoldReason(holdReason)));
        }
    }

    /** Only deliveries wait for the result, because the consumer must be able to renew its leases at once. */
    private void replace(PreviousStream previous, Membership member) {
        init = init.toBuilder().clearPreviousStream().build();
        try {
            var _ = member.replace(previous.getStreamId(), previous.getHeldTokensList())
                    .whenCompleteAsync(
                            (done, failure) -> {
                                mayDeliver.complete(null);
                                resume();
                            },
                            loop);
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    @Override
    long credit() {
        if (isHalfClosed || isEnding || !mayDeliver.isDone()) {
            return 0;
        }
        if (init.getPrefetch() > 0) {
            return Long.MAX_VALUE;
        }
        return credit.isAvailable() ? credit.messages() : 0;
    }

    @Override
    long creditBytes() {
        return Math.max(0, credit.bytes());
    }

    @Override
    Runnable prepareSend(List<LeasedMessage> messages, LeasedBatch leasedBatch) {
        int count = messages.size();
        if (count == 0) {
            return () -> {};
        }
        long bytes = messages.stream()
                .mapToLong(leased -> leased.message().record().sizeInBytes())
                .sum();
        RawResponse response = WorkerResponses.leased(messages, leasedBatch.terms(), bytes, isCompact);
        return () -> {
            credit.take(count, bytes);
            call.onNext(response);
        };
    }

    @Override
    public void drained() {
        super.drained();
        unread = 0;
        requestNext();
    }

    @Override
    public void onError(Throwable failure) {
        cancelled();
    }

    @Override
    public void onCompleted() {
        isHalfClosed = true;
        resume();
        completeIfSettled();
    }

    private void completeIfSettled() {
        if (isHalfClosed && !isEnding && settling == 0) {
            finish();
        }
    }

    /** Answers the running settlements first. The worker would repeat them, and a repeated ack gets LEASE_LOST. */
    @Override
    void sendAway(BrokerException reason) {
        if (settling == 0 || reason.reason().kind() != Kind.UNAVAILABLE) {
            fail(reason);
            return;
        }
        isEnding = true;
        resume();
        var _ = earlierRequests
                .copy()
                .orTimeout(LAST_SETTLEMENTS_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .whenCompleteAsync((done, failure) -> fail(reason), loop);
    }

    @Override
    boolean isSentAway() {
        return isEnding;
    }

    @Override
    void ended() {
        heartbeats.cancel(false);
    }
}
