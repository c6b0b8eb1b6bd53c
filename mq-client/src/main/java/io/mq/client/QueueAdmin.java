package io.mq.client;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.mq.proto.ChangedMessages;
import io.mq.proto.EditMessageRequest;
import io.mq.proto.ListQueuedMessagesRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.QueuedMessages;
import io.mq.proto.RedriveRequest;
import io.mq.proto.RedriveRequest.Action;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The messages of one queue group in one topic. Futures complete as those of {@link Admin} do. A selection has 1 to 1000
 * messages, of which those in a state that does not fit are left as they are.
 *
 * <p>Safe for use by any thread.
 */
public final class QueueAdmin {

    private final Connection connection;
    private final String topic;
    private final String group;

    QueueAdmin(Connection connection, String topic, String group) {
        this.connection = connection;
        this.topic = topic;
        this.group = group;
    }

    /** How many messages are in each state; empty where the group has not read the topic as a queue. */
    public CompletableFuture<Optional<QueueFigures>> figures() {
        return new Admin(connection)
                .describeGroup(group)
                .thenApply(info -> info.queues().stream()
                        .filter(queue -> queue.topic().equals(topic))
                        .findFirst());
    }

    /**
     * Lists messages by partition and offset.
     *
     * @param state leased, delayed, blocked, parked or dead
     * @param pageToken of the page before; empty for the first one
     */
    public CompletableFuture<Page<QueuedMessage>> list(DeliveryState state, String pageToken) {
        return search(state, "", pageToken);
    }

    /** Lists those with a text in payload, key, a header or the reason. A page may be empty and have another after it. */
    public CompletableFuture<Page<QueuedMessage>> search(DeliveryState state, String text, String pageToken) {
        ListQueuedMessagesRequest request = ListQueuedMessagesRequest.newBuilder()
                .setTopic(topic)
                .setConsumerGroup(group)
                .setState(state.toProto())
                .setSearch(text)
                .setPageToken(pageToken)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getListQueuedMessagesMethod(), request)
                .thenApply(answer -> Page.of(
                        answer.getMessagesList().stream().map(QueuedMessage::of).toList(), answer.getNextPageToken()));
    }

    /**
     * Gives a dead or parked message another payload, for this group alone.
     *
     * @param headers in the place of those of the same names
     */
    public CompletableFuture<QueuedMessage> edit(MessagePlace place, byte[] payload, Map<String, String> headers) {
        return edit(
                place,
                EditMessageRequest.newBuilder()
                        .setPayload(ByteString.copyFrom(payload))
                        .putAllHeaders(headers));
    }

    /** The same for headers alone. */
    public CompletableFuture<QueuedMessage> edit(MessagePlace place, Map<String, String> headers) {
        return edit(place, EditMessageRequest.newBuilder().putAllHeaders(headers));
    }

    private CompletableFuture<QueuedMessage> edit(MessagePlace place, EditMessageRequest.Builder request) {
        request.setTopic(topic)
                .setConsumerGroup(group)
                .setPartition(place.partition())
                .setOffset(place.offset());
        return Unary.call(connection, MessageQueueServiceGrpc.getEditMessageMethod(), request.build())
                .thenApply(QueuedMessage::of);
    }

    /** Makes parked and delayed messages ready, and answers how many. */
    public CompletableFuture<Integer> free(List<MessagePlace> selection) {
        return change(MessageQueueServiceGrpc.getFreeMessagesMethod(), selection);
    }

    /** Gives up parked, delayed, blocked and dead messages, and answers how many. */
    public CompletableFuture<Integer> skip(List<MessagePlace> selection) {
        return change(MessageQueueServiceGrpc.getSkipMessagesMethod(), selection);
    }

    private CompletableFuture<Integer> change(
            MethodDescriptor<QueuedMessages, ChangedMessages> method, List<MessagePlace> selection) {
        QueuedMessages.Builder request =
                QueuedMessages.newBuilder().setTopic(topic).setConsumerGroup(group);
        selection.forEach(place -> request.addMessages(place.toProto()));
        return Unary.call(connection, method, request.build()).thenApply(ChangedMessages::getChanged);
    }

    /**
     * Starts a job that hands the group all again that is dead or parked at this moment, or adds to one that has not ended.
     *
     * @param perSecond messages of all partitions together; 0 for 1000
     */
    public CompletableFuture<RedriveProgress> redriveAll(int perSecond) {
        return send(job(Action.START).setPerSecond(perSecond));
    }

    /**
     * As {@link #redriveAll}, for some messages.
     *
     * @throws IllegalArgumentException for an empty selection, which the server would take for all
     */
    public CompletableFuture<RedriveProgress> redrive(List<MessagePlace> selection, int perSecond) {
        Arguments.require(!selection.isEmpty(), "the selection is empty; name 1 to 1000 messages, or call redriveAll");
        RedriveRequest.Builder request = job(Action.START).setPerSecond(perSecond);
        selection.forEach(place -> request.addMessages(place.toProto()));
        return send(request);
    }

    public CompletableFuture<RedriveProgress> redriveProgress() {
        return send(job(Action.SHOW));
    }

    /** Halts the job until it is resumed. */
    public CompletableFuture<RedriveProgress> stopRedrive() {
        return send(job(Action.STOP));
    }

    public CompletableFuture<RedriveProgress> resumeRedrive() {
        return send(job(Action.RESUME));
    }

    /** Ends the job: what it has not handed over stays dead or parked. */
    public CompletableFuture<RedriveProgress> cancelRedrive() {
        return send(job(Action.CANCEL));
    }

    private RedriveRequest.Builder job(Action action) {
        return RedriveRequest.newBuilder()
                .setTopic(topic)
                .setConsumerGroup(group)
                .setAction(action);
    }

    private CompletableFuture<RedriveProgress> send(RedriveRequest.Builder request) {
        return Unary.call(connection, MessageQueueServiceGrpc.getRedriveMethod(), request.build())
                .thenApply(RedriveProgress::of);
    }
}
