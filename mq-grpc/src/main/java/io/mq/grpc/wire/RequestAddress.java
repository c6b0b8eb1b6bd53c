package io.mq.grpc.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.mq.core.broker.Broker;
import io.mq.core.cluster.Operation;
import io.mq.core.error.BrokerException;
import io.mq.core.session.ApiOperation;
import io.mq.proto.AckMode;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.SubscribeRequest;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionOffset;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The routing information in a call's first request, which determines the node that serves the call.
 *
 * @param group the consumer group, or an empty string for a consumer without a group
 * @param topics the topics that the serving node must know before the call starts
 * @param wantsMessages whether this is a Subscribe call or a Consume call in log mode
 * @param shard the shard to read from, if the call reads only one shard
 * @param needsLeader false if every node that accepts publishes can serve the call, unless the group has limits
 */
public record RequestAddress(
        String group, List<String> topics, boolean wantsMessages, OptionalInt shard, boolean needsLeader) {

    /**
     * The address of a malformed request. The choice of node does not matter, because every node rejects the request.
     */
    private static final RequestAddress ANYWHERE = ofGroup("");

    /** The readers of the methods that are routed by their first request, by full method name. */
    private static final Map<String, Reading> BY_METHOD = readings();

    /** The address of a transaction that needs no group coordinator. */
    private static final RequestAddress MESSAGES = new RequestAddress("", List.of(), false, OptionalInt.empty(), false);

    private interface Reading {
        RequestAddress of(byte[] request) throws IOException;
    }

    private static Map<String, Reading> readings() {
        Map<String, Reading> readings = new HashMap<>();
        for (MethodDescriptor<?, ?> method :
                MessageQueueServiceGrpc.getServiceDescriptor().getMethods()) {
            String name = method.getFullMethodName();
            Message prototype =
                    (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
            findReading(ApiOperation.requireRpc(name).route(), prototype)
                    .ifPresent(reading -> readings.put(name, request -> {
                        RequestElements.requireWithinLimit(prototype.getDescriptorForType(), request);
                        return reading.of(request);
                    }));
        }
        return Map.copyOf(readings);
    }

    private static Optional<Reading> findReading(ApiOperation.Route route, Message prototype) {
        return switch (route) {
            case LOCAL, CATALOG, MESSAGES -> Optional.empty();
            case GROUP -> Optional.of(groupReading(prototype));
            case RECEIVER -> Optional.of(RequestAddress::ofReceiver);
            case SUBSCRIBER -> Optional.of(RequestAddress::ofSubscriber);
            case CONSUMER -> Optional.of(RequestAddress::ofConsumer);
            case MEMBER ->
                Optional.of(request -> of(ConsumeRequest.parseFrom(request).getInit()));
            case TRANSACTION -> Optional.of(RequestAddress::ofTransaction);
        };
    }

    private static Reading groupReading(Message prototype) {
        Descriptor type = prototype.getDescriptorForType();
        FieldDescriptor group = type.findFieldByName("consumer_group");
        if (group == null) {
            throw new IllegalStateException(type.getName() + " needs a consumer_group field to be routed by group");
        }
        return request ->
                ofGroup((String) prototype.getParserForType().parseFrom(request).getField(group));
    }

    private static RequestAddress ofReceiver(byte[] request) throws IOException {
        String group = ReceiveRequest.parseFrom(request).getConsumerGroup();
        return new RequestAddress(group, List.of(), false, OptionalInt.empty(), false);
    }

    private static RequestAddress ofSubscriber(byte[] request) throws IOException {
        SubscribeRequest subscribe = SubscribeRequest.parseFrom(request);
        return of(subscribe.getConsumerGroup(), List.of(subscribe.getTopic())).wantingMessages(OptionalInt.empty());
    }

    private static RequestAddress ofConsumer(byte[] request) throws IOException {
        ConsumeInit init = ConsumeRequest.parseFrom(request).getInit();
        return init.getAckMode() == AckMode.QUEUE ? of(init) : of(init).wantingMessages(shardOf(init));
    }

    public static RequestAddress of(ConsumeInit init) {
        return of(init.getConsumerGroup(), init.getTopicsList());
    }

    public static OptionalInt shardOf(ConsumeInit init) {
        return init.hasShard() ? OptionalInt.of(init.getShard()) : OptionalInt.empty();
    }

    private static RequestAddress ofGroup(String group) {
        return of(group, List.of());
    }

    private static RequestAddress of(String group, List<String> topics) {
        return new RequestAddress(group, topics, false, OptionalInt.empty(), true);
    }

    private RequestAddress wantingMessages(OptionalInt ofShard) {
        return new RequestAddress(group, topics, true, ofShard, true);
    }

    /** Returns the key that selects the coordinator: the group's name, or the first topic if there is no group. */
    public String coordinatorKey() {
        return group.isEmpty() && !topics.isEmpty() ? topics.get(0) : group;
    }

    /**
     * Returns whether this node has enough metadata to start the call. The node must know the topics. For a call that
     * delivers messages, it must also know the group, because the group's ack mode determines the route and its filter
     * selects the messages.
     */
    public boolean isKnownTo(Broker broker) {
        return broker.knowsTopics(topics)
                && (!wantsMessages || shard.isPresent() || group.isEmpty() || broker.knowsGroup(group));
    }

    public Operation operation() {
        if (!needsLeader) {
            return group.isEmpty() ? Operation.MESSAGES : new Operation.Receive(group);
        }
        if (shard.isPresent()) {
            return new Operation.ShardRead(shard.getAsInt());
        }
        return wantsMessages
                ? new Operation.Subscription(group, coordinatorKey())
                : new Operation.Group(coordinatorKey());
    }

    /** Returns whether calls of this method are routed by their first request. */
    public static boolean isRoutedByRequest(String method) {
        return BY_METHOD.containsKey(method);
    }

    public static RequestAddress of(String method, byte[] request) {
        try {
            return BY_METHOD.get(method).of(request);
        } catch (IOException | BrokerException e) {
            return ANYWHERE;
        }
    }

    /**
     * Only a group's coordinator can tell whether an offset without a generation would undo a seek. Skips the
     * transaction's other fields, which may be large.
     */
    private static RequestAddress ofTransaction(byte[] request) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(request);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) != TransactRequest.OFFSETS_FIELD_NUMBER) {
                in.skipField(tag);
                continue;
            }
            TransactionOffset offset = TransactionOffset.parseFrom(in.readBytes());
            if (!offset.hasGeneration()) {
                return ofGroup(offset.getConsumerGroup());
            }
        }
        return MESSAGES;
    }

    /** Returns whether the first request of a {@code Consume} call selects queue mode. */
    public static boolean beginsQueueStream(byte[] request) {
        try {
            RequestElements.requireWithinLimit(ConsumeRequest.getDescriptor(), request);
            return ConsumeRequest.parseFrom(request).getInit().getAckMode() == AckMode.QUEUE;
        } catch (IOException | BrokerException e) {
            return false;
        }
    }
}
