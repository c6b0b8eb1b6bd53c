package io.mq.grpc;

import io.mq.core.command.CommitOffsetCommand.Committed;
import io.mq.core.delivery.DeliveryAttempts;
import io.mq.core.delivery.Feed;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.core.session.Session;
import io.mq.grpc.OwnedPartitions.Key;
import io.mq.proto.Assigned;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.LargeMessage;
import io.mq.proto.Position;
import io.mq.proto.Release;
import io.mq.proto.Revoked;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * This node is a member at the group's home in its client's place, and sends the client what is assigned from its own replicas. The
 * client has one stream, which outlasts the failure of any other node.
 *
 * <p>Confined to the thread that serves the client, but for what says otherwise.
 */
final class StandIn implements Supply, HomeLink.Member {

    /** The home is told so long after messages were sent, for all that are sent meanwhile. */
    private static final long PROGRESS_MILLIS = 100;

    private final boolean hasGroup;
    private final EventLoop loop;
    private final HomeLink home;
    private final Feeds feeds;
    private final Map<Key, Held> held = new HashMap<>();

    /** Set by the threads that send. */
    private final AtomicBoolean isProgressDue = new AtomicBoolean();

    /** The partition of a reader that wants no other. */
    private OptionalInt only = OptionalInt.empty();

    private Runnable onReady = () -> {};

    /**
     * Completes when the client's commits so far are answered. They take another way to the log than the next owner's assignment,
     * which must not overtake them.
     */
    private CompletableFuture<?> commits = CompletableFuture.completedFuture(null);

    /** A partition from its assignment to its release. */
    private static final class Held {
        private final Key key;
        private final long generation;

        /** Written by the threads that send. */
        private volatile long position;

        /** The position that the present home knows. */
        private long told;

        private boolean isConfirmed;
        private boolean isRevoked;

        Held(Key key, long generation, long position) {
            this.key = key;
            this.generation = generation;
            this.position = position;
        }

        Position toProto() {
            return Position.newBuilder()
                    .setTopic(key.topic())
                    .setPartition(key.partition())
                    .setGeneration(generation)
                    .setOffset(position)
                    .build();
        }
    }

    StandIn(Homes homes, Session session, ConsumeInit init, String client, EventLoop loop) {
        this.hasGroup = !init.getConsumerGroup().isEmpty();
        this.loop = loop;
        this.feeds = new Feeds(session, init);
        this.home = new HomeLink(homes, session, init, client, loop, this);
    }

    // ---- what the client says

    @Override
    public Subscription subscribe(SubscribeRequest request, Subscriber subscriber) {
        only = request.partition();
        return feeds.open(request, subscriber);
    }

    @Override
    public void begin(Runnable whenReady) {
        onReady = whenReady;
        // The Join call is made outside the context of the client's, whose end would cancel it before its last words.
        loop.execute(home::open);
        var unused = feeds.ended().thenRunAsync(() -> afterCommits(this::leave), loop);
    }

    @Override
    public CompletableFuture<Committed> commit(ConsumeCommit commit) {
        CompletableFuture<Committed> committed = feeds.commit(commit);
        commits = CompletableFuture.allOf(commits, committed);
        return committed;
    }

    /** Any thread may call. */
    private void afterCommits(Runnable task) {
        loop.execute(() -> {
            var unused = commits.whenCompleteAsync((done, failure) -> task.run(), loop);
        });
    }

    @Override
    public void leftAfter(LargeMessage message) {
        home.send(ConsumeRequest.newBuilder().setLargeMessage(message).build());
    }

    private void leave() {
        tellAllProgress();
        home.close();
    }

    // ---- what the home says

    @Override
    public List<Position> held() {
        return held.values().stream()
                .filter(partition -> !partition.isRevoked)
                .map(Held::toProto)
                .toList();
    }

    @Override
    public void received(ConsumeResponse response) {
        switch (response.getResponseCase()) {
            case READY -> joined();
            case ASSIGNED -> assigned(response.getAssigned());
            case REVOKED -> revoked(response.getRevoked());
            case HEARTBEAT ->
                held.values().stream()
                        .filter(partition -> !partition.isConfirmed)
                        .forEach(this::giveUp);
            case BATCHES, COMMITTED, RESPONSE_NOT_SET -> {}
        }
    }

    private void joined() {
        held.values().forEach(partition -> partition.isConfirmed = false);
        onReady.run();
        onReady = () -> {};
    }

    private void assigned(Assigned assigned) {
        if (only.orElse(assigned.getPartition()) != assigned.getPartition()) {
            return;
        }
        Key key = new Key(assigned.getTopic(), assigned.getPartition());
        Held partition = held.get(key);
        if (partition != null && partition.generation != assigned.getGeneration()) {
            giveUp(partition);
        }
        if (partition == null || partition.isRevoked) {
            partition = start(key, assigned);
        }
        partition.isConfirmed = true;
        partition.told = assigned.getOffset();
        tellProgress(partition);
    }

    private Held start(Key key, Assigned assigned) {
        Held partition = new Held(key, assigned.getGeneration(), assigned.getOffset());
        held.put(key, partition);
        List<DeliveryAttempts.Run> earlier = assigned.getSentBeforeList().stream()
                .map(range -> new DeliveryAttempts.Run(range.getStartOffset(), range.getEndOffset()))
                .toList();
        feeds.of(key.topic())
                .start(new Feed.Order(
                        key.partition(),
                        partition.generation,
                        assigned.getOffset(),
                        earlier,
                        next -> sent(partition, next)));
        return partition;
    }

    private void revoked(Revoked revoked) {
        Held partition = held.get(new Key(revoked.getTopic(), revoked.getPartition()));
        if (partition != null && partition.generation == revoked.getGeneration()) {
            giveUp(partition);
        }
    }

    private void giveUp(Held partition) {
        if (!partition.isRevoked) {
            partition.isRevoked = true;
            feeds.of(partition.key.topic())
                    .stop(partition.key.partition(), () -> afterCommits(() -> release(partition)));
        }
    }

    private void release(Held partition) {
        tellProgress(partition);
        held.remove(partition.key, partition);
        home.send(ConsumeRequest.newBuilder()
                .setRelease(Release.newBuilder()
                        .setTopic(partition.key.topic())
                        .setPartition(partition.key.partition())
                        .setGeneration(partition.generation))
                .build());
    }

    @Override
    public void refused(BrokerException reason) {
        feeds.end(reason);
    }

    // ---- progress

    /** Any thread may call. */
    private void sent(Held partition, long nextOffset) {
        partition.position = nextOffset;
        if (hasGroup && !isProgressDue.getAndSet(true)) {
            var unused = loop.schedule(this::tellAllProgress, PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tellAllProgress() {
        isProgressDue.set(false);
        held.values().forEach(this::tellProgress);
    }

    private void tellProgress(Held partition) {
        if (partition.position > partition.told) {
            Position position = partition.toProto();
            partition.told = position.getOffset();
            home.send(ConsumeRequest.newBuilder().setProgress(position).build());
        }
    }
}
