package io.mq.grpc.consume;

import io.grpc.stub.ServerCallStreamObserver;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.session.Session;
import io.mq.grpc.flow.OutboundFlow;
import io.mq.grpc.wire.ConsumeMessages;
import io.mq.grpc.wire.QueueMessages;
import io.mq.grpc.wire.SubscribeMessages;
import io.mq.proto.Message;
import io.mq.proto.SubscribeRequest;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** Handles a Subscribe call in a queue group. The group's prefetch setting limits the call's unsettled messages. */
public final class QueueSubscriber extends WorkerCall<Message> {
    public QueueSubscriber(
            Session session,
            ServerCallStreamObserver<Message> call,
            OutboundFlow outbound,
            Executor loop,
            ScheduledExecutorService timer) {
        super(session, call, outbound, loop, timer);
        call.setOnReadyHandler(this::drained);
        call.setOnCancelHandler(this::cancelled);
        call.setOnCloseHandler(outbound::end);
    }

    public void begin(SubscribeRequest request, String client) {
        try {
            ConsumeMessages.require(
                    !request.hasPartition(), "partition", "cannot be chosen in a consumer group; leave it unset");
            join(
                    QueueMessages.request(
                            ConsumeMessages.withConsumerId(SubscribeMessages.asInit(request), session), client),
                    OptionalInt.empty());
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    @Override
    long credit() {
        return Long.MAX_VALUE;
    }

    @Override
    Runnable prepareSend(List<LeasedMessage> messages, LeasedBatch leasedBatch) {
        return () -> messages.forEach(message -> call.onNext(QueueMessages.toProto(message)));
    }
}
