package io.mq.grpc.consume;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.core.delivery.Assignee;
import io.mq.core.delivery.DeliveryRole;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.SubscriberAssignment;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Bounds;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.session.Session;
import io.mq.grpc.consume.OwnedPartitions.OwnedKey;
import io.mq.grpc.wire.ConsumeMessages;
import io.mq.grpc.wire.StatusMapping;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Heartbeat;
import io.mq.proto.LargeMessage;
import io.mq.proto.Position;
import io.mq.proto.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Handles a Join call at the group coordinator. Sends partition assignments and revocations to the consumer, and
 * receives the consumer's delivery progress.
 *
 * <p>Thread-safe.
 */
public final class JoinStream implements StreamObserver<ConsumeRequest>, Assignee {

    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(2);

    private final Session session;
    private final StreamObserver<ConsumeResponse> call;
    private final ConsumeConfig config;
    private final String client;
    private final Supplier<CompletableFuture<Void>> catchUp;
    private final Executor loop;

    /** This field and the following ones are guarded by {@code this}. */
    private final List<Subscription> subscriptions = new ArrayList<>();

    private final OwnedPartitions owned = new OwnedPartitions();
    private final Map<OwnedKey, SubscriberAssignment> assignments = new HashMap<>();

    /** Null until the first request arrives. */
    private ConsumeInit init;

    private Future<?> heartbeats = CompletableFuture.completedFuture(null);
    private boolean hasEnded;

    /**
     * @param client the consumer's address
     * @param catchUp returns a future that completes when this node's replicas have caught up with their leaders
     */
    JoinStream(
            Session session,
            StreamObserver<ConsumeResponse> call,
            ConsumeConfig config,
            String client,
            Supplier<CompletableFuture<Void>> catchUp,
            Executor loop) {
        this.call = call;
        this.config = config;
        this.client = client;
        this.catchUp = catchUp;
        this.loop = loop;
        this.session = session.longLived(this::fail);
    }

    @Override
    public void onNext(ConsumeRequest request) {
        orFail(() -> handle(request));
    }

    private synchronized void orFail(Runnable step) {
        try {
            if (!hasEnded) {
                step.run();
            }
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void handle(ConsumeRequest request) {
        ConsumeMessages.require(
                (init == null) == request.hasInit(),
                "init",
                "must be the first request of a stream, and must be sent only once");
        switch (request.getRequestCase()) {
            case INIT -> begin(request.getInit());
            case RELEASE -> release(request.getRelease());
            case PROGRESS -> progressed(request.getProgress());
            case LARGE_MESSAGE -> reportLargeMessage(request.getLargeMessage());
            case CREDIT, COMMIT, SETTLE, READ, DRAIN, DETACH, REQUEST_NOT_SET ->
                throw Bounds.invalid(
                        "request",
                        "must be one of init, release, progress and large_message; the others are valid only in Consume");
        }
    }

    private void begin(ConsumeInit requested) {
        init = ConsumeMessages.withConsumerId(requested, session);
        List<SubscribeRequest> requests = ConsumeMessages.requests(init, client);
        if (init.hasRejoin() || requests.get(0).start().equals(StartPosition.EARLIEST)) {
            join(requests);
            return;
        }
        // A start position such as "latest" depends on the current end offsets, so first let this node's replicas catch
        // up with their leaders. If that times out, for example because a shard has no leader, join with the end
        // offsets that this node has.
        var _ = catchUp.get()
                .copy()
                .orTimeout(CATCH_UP_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .whenCompleteAsync((done, failure) -> orFail(() -> join(requests)), loop);
    }

    private void join(List<SubscribeRequest> requests) {
        Set<Integer> shards = new HashSet<>();
        for (SubscribeRequest request : requests) {
            subscriptions.add(session.reader()
                    .subscribe(request.with(new DeliveryRole.Assigning(rejoin(request.topic()))), this));
            Topic topic = session.reader().consumedTopic(request.topic());
            IntStream.range(0, topic.partitions()).map(topic::shardOf).forEach(shards::add);
        }
        call.onNext(ConsumeMessages.ready(init.getConsumerId(), config.heartbeatInterval(), shards.size()));
        heartbeats = config.everyHeartbeat(() -> orFail(this::sendHeartbeat));
    }

    private Optional<DeliveryRole.Rejoin> rejoin(String topic) {
        Map<Integer, Long> held = init.getRejoin().getHeldList().stream()
                .filter(position -> position.getTopic().equals(topic))
                .collect(Collectors.toMap(Position::getPartition, Position::getGeneration, Math::max));
        return init.hasRejoin()
                ? Optional.of(new DeliveryRole.Rejoin(held, init.getRejoin().getYields()))
                : Optional.empty();
    }

    private void sendHeartbeat() {
        boolean isSendBufferFull = call instanceof ServerCallStreamObserver<?> socket && !socket.isReady();
        if (!isSendBufferFull) {
            call.onNext(ConsumeResponse.newBuilder()
                    .setHeartbeat(Heartbeat.getDefaultInstance())
                    .build());
        }
    }

    private void progressed(Position position) {
        OwnedKey key = new OwnedKey(position.getTopic(), position.getPartition());
        if (owned.has(key, position.getGeneration())) {
            assignments.get(key).fetchedUpTo(position.getOffset());
        }
    }

    private void reportLargeMessage(LargeMessage message) {
        if (assignments.containsKey(new OwnedKey(message.getTopic(), message.getPartition()))) {
            LargeMessageTracker.report(message, session.reader().stuckReaders(), init.getConsumerGroup(), client);
        }
    }

    private void release(Release release) {
        release(new OwnedKey(release.getTopic(), release.getPartition()), release.getGeneration());
    }

    private void release(OwnedKey key, long generation) {
        owned.release(key, generation).run();
    }

    @Override
    public void assigned(SubscriberAssignment assignment) {
        orFail(() -> {
            OwnedKey key = OwnedKey.of(assignment.topic(), assignment.partition());
            owned.assigned(key, assignment.generation(), assignment.position());
            assignments.put(key, assignment);
            call.onNext(ConsumeMessages.assigned(assignment, assignment.earlier()));
        });
    }

    /**
     * Notifies the consumer that a partition is revoked. Does nothing if the stream has ended, because the consumer has
     * then left the group and lost all of its partitions anyway.
     */
    @Override
    public void revoked(Topic topic, PartitionId partition, long generation, Runnable onReleased) {
        orFail(() -> {
            OwnedKey key = OwnedKey.of(topic, partition);
            owned.revoked(key, onReleased, config.afterReleaseTimeout(() -> orFail(() -> release(key, generation))));
            call.onNext(ConsumeMessages.revoked(topic, partition, generation));
        });
    }

    @Override
    public void end(BrokerException reason) {
        fail(reason);
    }

    private void fail(Throwable reason) {
        finish(() -> call.onError(StatusMapping.toException(reason)));
    }

    @Override
    public void onError(Throwable failure) {
        cancelled();
    }

    public void cancelled() {
        finish(() -> {});
    }

    @Override
    public void onCompleted() {
        finish(() -> {
            // The member must have left before the call ends, because its client may delete the group next.
            var _ = Subscription.afterEarlierCalls(subscriptions).thenRunAsync(this::complete, loop);
        });
    }

    private synchronized void complete() {
        call.onCompleted();
    }

    private synchronized void finish(Runnable closeCall) {
        if (!hasEnded) {
            hasEnded = true;
            subscriptions.forEach(Subscription::cancel);
            owned.end();
            heartbeats.cancel(false);
            session.close();
            closeCall.run();
        }
    }
}
