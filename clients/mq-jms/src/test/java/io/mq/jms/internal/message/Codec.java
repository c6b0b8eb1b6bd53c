package io.mq.jms.internal.message;

import com.google.protobuf.ByteString;
import io.mq.batch.Record;
import io.mq.client.LeasedMessage;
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
        Record record = MessageEncoder.toRecord(message);
        var proto = io.mq.proto.Message.newBuilder().setPayload(ByteString.copyFrom(record.payload()));
        record.key().ifPresent(key -> proto.setKey(ByteString.copyFrom(key)));
        record.headers().forEach(header -> proto.putHeaders(header.name(), header.value()));
        return decode(proto, allowedClasses);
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
