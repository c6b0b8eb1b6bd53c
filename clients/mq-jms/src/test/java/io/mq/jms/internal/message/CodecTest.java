package io.mq.jms.internal.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.ExtendedRecords;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.jms.MqQueue;
import io.mq.jms.MqTopic;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CodecTest {

    @Test
    void headerFieldsAndTypedPropertiesSurvive() throws Exception {
        MqMessage sent = new MqTextMessage("grüße");
        sent.setJMSMessageID("ID:1");
        sent.setJMSTimestamp(10);
        sent.setJMSDeliveryTime(20);
        sent.setJMSExpiration(30);
        sent.setJMSPriority(0);
        sent.setJMSType("order");
        sent.setJMSCorrelationIDAsBytes(new byte[] {0, -1, -128});
        sent.setJMSDeliveryMode(DeliveryMode.NON_PERSISTENT);
        sent.setJMSReplyTo(new MqTopic("jms/replies"));
        sent.setJMSDestination(new MqQueue("orders"));
        for (Object value : Arrays.asList(true, (byte) 1, (short) 2, 3, 4L, 0.1f, -0.0, "7", "", null)) {
            sent.setObjectProperty("p" + value, value);
        }
        sent.setStringProperty("JMSXGroupID", "customer");
        sent.setDeliveryCount(1);
        sent.makeReadOnly();

        assertThat(Codec.roundTrip(sent)).usingRecursiveComparison().isEqualTo(sent);
    }

    @Test
    void otherClientsSeePlainHeadersAndJson() throws Exception {
        MqMapMessage sent = new MqMapMessage();
        sent.setString("item", "tea");
        sent.setInt("count", 3);
        sent.setIntProperty("amount", 7);
        sent.setStringProperty("JMSXGroupID", "k");
        sent.setDeliveryCount(2);

        Record record = MessageEncoder.toRecord(sent);

        assertThat(UTF_8.decode(record.payload()).toString()).isEqualTo("{\"item\":\"tea\",\"count\":{\"int\":3}}");
        assertThat(record.key()).contains(UTF_8.encode("k"));
        assertThat(record.headers())
                .containsExactlyInAnyOrder(
                        new Header("content-type", "application/vnd.mq.map+json"),
                        new Header("JMSTimestamp", "0"),
                        new Header("amount", "7"),
                        new Header("mq.types", "amount=int"));
    }

    @Test
    void everyValueKeepsItsTypeInJson() throws Exception {
        List<Object> values = Arrays.asList(
                null,
                true,
                "\"",
                Byte.MIN_VALUE,
                Short.MAX_VALUE,
                1,
                Long.MIN_VALUE,
                0.1f,
                Float.NaN,
                -0.0,
                Double.NEGATIVE_INFINITY,
                'x',
                (char) 0xD800,
                new byte[] {-1});

        StreamMessage received = (StreamMessage) Codec.roundTrip(new MqStreamMessage(values));

        for (Object value : values) {
            assertThat(received.readObject()).isEqualTo(value);
        }
    }

    @Test
    void emptyBodiesKeepTheirType() throws Exception {
        for (MqMessage sent : List.of(
                new MqMessage(),
                new MqTextMessage(),
                new MqBytesMessage(),
                new MqMapMessage(),
                new MqObjectMessage())) {
            assertThat(Codec.roundTrip(sent)).hasSameClassAs(sent);
            assertThat(Codec.roundTrip(sent).getBody(Integer.class)).isNull();
        }
        assertThat(Codec.roundTrip(new MqTextMessage("")).getBody(String.class)).isEmpty();
    }

    @Test
    void contentTypePropertyDoesNotChangeTheBodyType() throws Exception {
        MqMessage sent = new MqBytesMessage();
        sent.setStringProperty("content-type", "application/json");

        assertThat(Codec.roundTrip(sent)).isInstanceOf(BytesMessage.class);
        assertThat(Codec.roundTrip(sent).getStringProperty("content-type")).isEqualTo("application/json");
    }

    @Test
    void anotherProvidersMessageIsCopiedThroughItsInterface() throws Exception {
        MqObjectMessage object = new MqObjectMessage();
        object.setObject(7);
        for (MqMessage own : List.of(
                new MqTextMessage("a"),
                new MqBytesMessage(new byte[20_000]),
                new MqMapMessage(Map.of("a", 1)),
                new MqStreamMessage(List.of(1, "b")),
                object)) {
            own.setLongProperty("amount", 1);
            Message foreign = (Message) Proxy.newProxyInstance(
                    getClass().getClassLoader(), own.getClass().getInterfaces(), (proxy, method, arguments) -> {
                        try {
                            return method.invoke(own, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
            assertThat(MessageEncoder.toRecord(foreign)).isEqualTo(MessageEncoder.toRecord(own));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        application/json                | {}                 | MqTextMessage
        Text/CSV; charset="iso-8859-1"  | é                  | MqTextMessage
        text/plain                      | é                  | MqBytesMessage
        text/plain; charset=unknown     | a                  | MqBytesMessage
        image/png                       | a                  | MqBytesMessage
        application/vnd.mq.no-body      | a                  | MqBytesMessage
        application/vnd.mq.map+json     | {"a":1,"b":1.5}    | MqMapMessage
        application/vnd.mq.map+json     | {"a":{"byte":300}} | MqBytesMessage
        application/vnd.mq.map+json     | {} {}              | MqBytesMessage
        application/vnd.mq.stream+json  | [[[[               | MqBytesMessage
        """)
    void publishedPayloadArrivesAsItsContentTypeOrAsBytes(String contentType, String payload, String expected) {
        MqMessage received = Codec.published(payload.getBytes(ISO_8859_1), Map.of("content-type", contentType));

        assertThat(received.getClass().getSimpleName()).isEqualTo(expected);
    }

    @Test
    void malformedHeadersGetDefaults() throws Exception {
        MqMessage received = Codec.published(
                new byte[1],
                Map.of(
                        "JMSTimestamp",
                        "now",
                        "mq.priority",
                        "10",
                        "mq.expires",
                        "",
                        "mq.types",
                        "=,a=int,b=what,c=int,,d",
                        "a",
                        "x",
                        "b",
                        "1",
                        "",
                        "",
                        "JMSXDeliveryCount",
                        "many",
                        "JMSReplyTo",
                        "tmp.1"));

        assertThat(received.getJMSMessageID()).isEqualTo("ID:1-0-7");
        assertThat(received.getJMSTimestamp()).isEqualTo(5000);
        assertThat(received.getJMSPriority()).isEqualTo(4);
        assertThat(received.getJMSReplyTo()).isInstanceOf(TemporaryQueue.class);
        assertThat(received.properties).isEqualTo(Map.of("a", "x", "b", "1", "JMSXDeliveryCount", 1));
    }

    @Test
    void damagedPayloadsCanBeReceivedAndForwarded() throws Exception {
        MqObjectMessage object = new MqObjectMessage();
        object.setObject(new HashMap<>(Map.of("a", new int[3])));
        Random random = new Random(1);
        for (MqMessage intact : List.of(
                object, new MqMapMessage(Map.of("a", 'c')), new MqStreamMessage(List.of(1, 2.0, new byte[2])))) {
            for (int round = 0; round < 300; round++) {
                byte[] payload = intact.payload().clone();
                payload[random.nextInt(payload.length)] = (byte) random.nextInt();
                MqMessage received = Codec.published(payload, Map.of("content-type", intact.contentType()));
                assertThat(Codec.roundTrip(received).isBodyAssignableTo(Object.class))
                        .isEqualTo(received.isBodyAssignableTo(Object.class));
            }
        }
    }

    @Test
    void kafkaTombstoneIsReceivedAndForwardedWhole() throws JMSException {
        Record original = ExtendedRecords.tombstone("").withKey(Optional.of(ByteBuffer.wrap(new byte[] {0, -1})));

        MqMessage received = Codec.received(original, null);

        assertThat(received.getBody(Object.class)).isNull();
        assertThat(received.getBooleanProperty("JMS_mq_tombstone")).isTrue();
        assertThat(received.getLongProperty("JMS_mq_createTime")).isEqualTo(1_700_000_000_123L);
        assertThat(received.getStringProperty("twice")).isEqualTo("2");
        assertThat(received.propertyExists("binary")).isFalse();
        assertThat(MessageEncoder.toRecord(received)
                        .without(header ->
                                Wire.isReserved(header.name()) || header.name().equals(Wire.CONTENT_TYPE)))
                .isEqualTo(original);

        received.clearProperties();
        Record cleared = MessageEncoder.toRecord(received);
        assertThat(cleared.isTombstone()).isFalse();
        assertThat(cleared.createTimeMillis()).isEmpty();
        assertThat(cleared.needsHeaderList()).isFalse();
    }

    @Test
    void tombstonePropertyNeverDropsABody() throws JMSException {
        MqTextMessage reply = new MqTextMessage("done");
        reply.setBooleanProperty("JMS_mq_tombstone", true);

        assertThat(Codec.roundTrip(reply).getBody(String.class)).isEqualTo("done");
    }

    @Test
    void unpairedSurrogateIsKeptInJsonAndRefusedElsewhere() throws JMSException {
        String cut = "\uD83D\uDE00 \uD83D";
        MqMapMessage map = new MqMapMessage();
        map.setString(cut, "\uDE00" + cut);
        assertThat(((MqMapMessage) Codec.roundTrip(map)).getString(cut)).isEqualTo("\uDE00" + cut);

        assertThatThrownBy(() -> Codec.roundTrip(new MqTextMessage(cut)))
                .isInstanceOf(MessageFormatException.class)
                .hasMessageContaining("the text has an unpaired surrogate at index 3");
        for (String name : List.of("note", "JMSXGroupID")) {
            MqMessage message = new MqMessage();
            message.setStringProperty(name, cut);
            assertThatThrownBy(() -> Codec.roundTrip(message))
                    .hasMessageContaining(name + " has an unpaired surrogate");
        }
    }
}
