package io.mq.client;

import io.mq.client.ConsumeMethod.Event;
import io.mq.proto.Assigned;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeReady;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Revoked;
import io.mq.proto.StartPosition;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A consumer's side of the conversation with the server, over one stream after the other. Where a cluster has several
 * leaders, that stream only says which partitions the consumer has, and {@link ConsumeLanes} bring their messages.
 *
 * <p>Confined to the loop, but for {@link #start}, {@link #renewCredit} and {@link #makeRoomBeside}.
 */
final class ConsumeSession implements ConsumeCall.Owner, LastingStream.Owner<ConsumeCall>, Committer.Streams {

    private static final Logger LOG = System.getLogger(Consumer.class.getName());

    /** The home is told so long after lanes have brought messages, for all that they bring meanwhile. */
    private static final Duration PROGRESS_DELAY = Duration.ofMillis(200);

    private final ConsumerConfig config;
    private final Connection connection;
    private final Assignments assignments;
    private final ReceiveBuffer buffer;
    private final TakenCredit credit;
    private final Committer committer;
    private final LastingStream<ConsumeCall> stream;
    private final SilenceWatch silence;
    private final ConsumeLanes lanes;

    /** Partitions whose progress the home has yet to be told. */
    private final Set<TopicPartition> untold = new HashSet<>();

    /** Revoked partitions, released to other consumers once their commits are answered. */
    private final Set<AssignedPartition> toRelease = new HashSet<>();

    /** Completes when the last commit is answered; null before {@link #settle}. */
    private CompletableFuture<Void> ending;

    private Optional<String> consumerId;

    /** Whether the stream began, for all partitions, where the one that is furthest behind was to go on. */
    private boolean wentOnAlone;

    /** Whether messages come by lanes; once true, it stays so. */
    private boolean hasLanes;

    ConsumeSession(
            ConsumerConfig config,
            Connection connection,
            ConsumerLock lock,
            Assignments assignments,
            ReceiveBuffer buffer) {
        this.config = config;
        this.connection = connection;
        this.assignments = assignments;
        this.buffer = buffer;
        this.credit = new TakenCredit(config, lock, 1);
        this.committer = new Committer(config, connection, lock, assignments, this, this::settled);
        this.stream = new LastingStream<>(connection, this);
        this.silence = new SilenceWatch(connection.loop(), stream);
        this.lanes = new ConsumeLanes(config, connection, new ConsumeLanes.Parts(this, lock, assignments, buffer));
        this.consumerId = config.consumerId();
    }

    /** @return completes when the first stream is open; fails if none is within the deadline */
    CompletableFuture<Void> start() {
        connection.loop().execute(() -> {
            committer.start();
            stream.start();
        });
        return stream.firstOutcome();
    }

    Committer committer() {
        return committer;
    }

    // ---- streams

    @Override
    public ConsumeCall create() {
        hasLanes |= connection.routes().spreadsReaders();
        return ConsumeCall.create(connection, hasLanes ? ConsumeMethod.JOIN : ConsumeMethod.DESCRIPTOR, this);
    }

    @Override
    public void start(ConsumeCall call) {
        ConsumeInit.Builder init = ConsumeInit.newBuilder()
                .addAllTopics(config.topics())
                .setConsumerGroup(config.group().orElse(""))
                .setConsumerId(consumerId.orElse(""))
                .setStart(startPosition());
        lanes.rejoin().ifPresent(init::setRejoin);
        call.start(init.build());
        if (!hasLanes) {
            call.send(credit.begin(List.of()));
        }
    }

    @Override
    public ConsumeCall of(TopicPartition partition) {
        if (hasLanes) {
            return lanes.of(partition).map(ConsumeLane::openCall).orElse(null);
        }
        return stream.isOpen() ? stream.present() : null;
    }

    @Override
    public boolean takeCommitsOf(TopicPartition partition) {
        return hasLanes ? lanes.of(partition).isPresent() : stream.isOpen();
    }

    /** Where to begin. A consumer without a group has to remember by itself how far it was. */
    private StartPosition startPosition() {
        OptionalLong lowest = config.group().isPresent()
                ? OptionalLong.empty()
                : assignments.all().stream()
                        .mapToLong(partition -> partition.position)
                        .min();
        wentOnAlone = lowest.isPresent();
        if (wentOnAlone && hasLanes) {
            // Each lane asks for its own offsets: this one is for partitions that were added meanwhile.
            return StartFrom.earliest().toProto();
        }
        return lowest.isPresent()
                ? StartPosition.newBuilder().setOffset(lowest.getAsLong()).build()
                : config.start().toProto();
    }

    @Override
    public void received(ConsumeCall from, Event event) {
        if (from != stream.present()) {
            return;
        }
        silence.heard();
        if (event.batches() != null) {
            buffer.receive(event.batches(), credit);
            giveCredit();
            return;
        }
        ConsumeResponse response = event.response();
        switch (response.getResponseCase()) {
            case READY -> stream.opened(() -> opened(response.getReady()));
            case ASSIGNED -> assigned(response.getAssigned());
            case REVOKED -> revoked(response.getRevoked());
            case COMMITTED -> committer.answered(response.getCommitted());
            case HEARTBEAT -> heartbeat();
            // BATCHES never get here, since they are read as bytes; unknown responses are ignored.
            case BATCHES, LEASED, SETTLED, RESPONSE_NOT_SET -> {}
        }
    }

    private void opened(ConsumeReady ready) {
        silence.start(ready);
        consumerId = config.group().map(group -> ready.getConsumerId());
        if (hasLanes) {
            lanes.joined(ready);
        }
    }

    @Override
    public void ended(ConsumeCall from, MqException why) {
        if (from != stream.present()) {
            return;
        }
        if (stream.isWorthAnotherCall(why) || mayHaveFencedItself(why)) {
            stream.lost(why);
        } else {
            shutDown(why);
        }
    }

    /** Nobody else has a name that the server gave. */
    private boolean mayHaveFencedItself(MqException why) {
        return why.reason().equals(Reasons.MEMBER_FENCED)
                && (config.consumerId().isEmpty() || stream.tryBlameStray());
    }

    /** Opens another stream, which begins at the committed offsets. */
    void restart(String why) {
        if (hasLanes) {
            suspend();
        }
        stream.restart(why);
    }

    /** Asks again for batches that were dropped. */
    void fillHoles(String why) {
        if (hasLanes) {
            lanes.fillHoles();
        } else {
            restart(why);
        }
    }

    @Override
    public void interrupted() {
        silence.stop();
        if (!hasLanes) {
            suspend();
        }
    }

    /** A Join call carries no messages, and its end would have the home give the partitions to others. */
    @Override
    public boolean mindsDetours() {
        return !hasLanes;
    }

    private void suspend() {
        lanes.closeAll();
        toRelease.clear();
        assignments.suspend();
    }

    /** A lane has brought messages: the home shows how far each member is. */
    void progressed(TopicPartition partition) {
        if (config.group().isPresent() && untold.add(partition) && untold.size() == 1) {
            ClientLoop.Timer unused = connection.loop().after(PROGRESS_DELAY, this::tellProgress);
        }
    }

    private void tellProgress() {
        if (stream.isOpen()) {
            untold.forEach(name ->
                    assignments.reading(name).map(AssignedPartition::toPosition).ifPresent(stream.present()::tell));
        }
        untold.clear();
    }

    // ---- what the server says

    private void assigned(Assigned assigned) {
        TopicPartition partition = new TopicPartition(assigned.getTopic(), assigned.getPartition());
        if (hasLanes) {
            lanes.assigned(partition, assigned);
            return;
        }
        long generation = assigned.getGeneration();
        if (wentOnAlone
                && assigned.getOffset() > 0
                && assignments.find(partition).isEmpty()) {
            assignments.assign(partition, generation, 0, credit);
            restart("a partition was added while there was no stream, and is to be read from its oldest message");
            return;
        }
        if (assignments.assign(partition, generation, assigned.getOffset(), credit)) {
            committer.continued(partition, generation);
            return;
        }
        committer.lost(partition);
        if (config.group().isPresent() && !config.start().equals(StartFrom.earliest())) {
            // A server of version 0.2.0 stores no start by itself: "latest" would mean a later place on the next
            // stream.
            assignments.find(partition).ifPresent(fresh -> {
                CompletableFuture<Long> unused = committer.commit(fresh, assigned.getOffset());
            });
        }
    }

    private void revoked(Revoked revoked) {
        TopicPartition partition = new TopicPartition(revoked.getTopic(), revoked.getPartition());
        lanes.stop(partition);
        assignments.revoke(partition, revoked.getGeneration());
        giveCredit();
    }

    private void heartbeat() {
        lanes.suspendUnconfirmed();
        for (AssignedPartition lost : assignments.giveUpSuspended()) {
            lanes.forget(lost.partition);
            committer.lost(lost.partition);
        }
        if (!hasLanes && connection.routes().spreadsReaders()) {
            restart("the leaders of the partitions serve them");
        }
    }

    // ---- handing over

    /** Releases a revoked partition once its commits are answered: the application has finished with it. */
    void release(AssignedPartition partition) {
        assignments.forget(partition);
        if (hasLanes || stream.isOpen()) {
            toRelease.add(partition);
            settled();
        }
    }

    /** A commit was answered or given up: partitions to release, or the end of the session, may have waited for it. */
    private void settled() {
        for (AssignedPartition partition : List.copyOf(toRelease)) {
            if (!committer.hasPending(partition) && toRelease.remove(partition)) {
                lanes.forget(partition.partition);
                if (stream.isOpen()) {
                    stream.present().release(partition);
                }
            }
        }
        if (ending != null && committer.isIdle()) {
            ending.complete(null);
        }
    }

    // ---- credit

    /**
     * Gives the server credit for what the application has taken, once that is worth a message. Safe for use by any
     * thread.
     */
    void renewCredit() {
        if (credit.isDue() || lanes.isCreditDue()) {
            connection.loop().execute(this::giveCredit);
        }
    }

    /** Keeps paused partitions from holding the credit of this one's stream. Safe for use by any thread. */
    void makeRoomBeside(TopicPartition partition) {
        buffer.makeRoomBeside(partition);
        renewCredit();
    }

    private void giveCredit() {
        if (hasLanes) {
            lanes.giveCredit();
        } else if (stream.isOpen()) {
            credit.poll().ifPresent(stream.present()::send);
        }
    }

    // ---- the end

    /** @return completes when the server has answered all commits */
    CompletableFuture<Void> settle() {
        ending = new CompletableFuture<>();
        settled();
        return ending;
    }

    void shutDown(MqException why) {
        if (stream.isClosed()) {
            return;
        }
        silence.stop();
        lanes.closeAll();
        if (ending == null
                && stream.firstOutcome().isDone()
                && !stream.firstOutcome().isCompletedExceptionally()) {
            // A consumer with a listener has no poll that would throw this.
            LOG.log(Level.WARNING, "A consumer of {0} has ended: {1}", config.topics(), why.getMessage());
        }
        committer.close(why);
        if (ending != null) {
            ending.complete(null);
        }
        assignments.close(why);
        stream.close(why, true);
    }
}
