package io.mq.jms.internal.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.mq.batch.Record;
import io.mq.client.LeasedMessage;
import io.mq.client.internal.support.RecordProtos;
import io.mq.jms.MqQueue;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.Map;

/** Passes messages through the codec, without a broker. */
final class Codec {

    private Codec() {}

    static MqMessage roundTrip(Message message) throws JMSException {
        return roundTrip(message, null);
    }

    static MqMessage roundTrip(Message message, String allowedClasses) throws JMSException {
        return received(MessageEncoder.toRecord(message), allowedClasses);
    }

    static MqMessage received(Record record, String allowedClasses) {
        try {
            return decode(
                    io.mq.proto.Message.newBuilder()
                            .mergeFrom(RecordProtos.toProto(record).toByteString()),
                    allowedClasses);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    static MqMessage published(byte[] payload, Map<String, String> headers) {
        return decode(
                io.mq.proto.Message.newBuilder()
                        .setPayload(ByteString.copyFrom(payload))
                        .putAllHeaders(headers),
                null);
    }

    private static MqMessage decode(io.mq.proto.Message.Builder proto, String allowedClasses) {
        proto.setMessageId("1-0-7").setDeliveryAttempt(1).getTimestampBuilder().setSeconds(5);
        return new MessageDecoder(AllowList.parse(allowedClasses), TemporaryOwner.NONE)
                .decode(new LeasedMessage(proto.build()), new MqQueue("orders"));
    }
}
