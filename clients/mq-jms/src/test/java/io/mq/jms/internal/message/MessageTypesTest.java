package io.mq.jms.internal.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record;
import jakarta.jms.BytesMessage;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageEOFException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageNotReadableException;
import jakarta.jms.MessageNotWriteableException;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class MessageTypesTest {

    @Test
    void propertiesWidenButDoNotNarrow() throws Exception {
        Message message = new MqMessage();
        message.setShortProperty("number", (short) 7);
        message.setStringProperty("text", "8");

        assertThat(message.getLongProperty("number")).isEqualTo(7);
        assertThat(message.getStringProperty("number")).isEqualTo("7");
        assertThat(message.getDoubleProperty("text")).isEqualTo(8);
        assertThatThrownBy(() -> message.getByteProperty("number")).isInstanceOf(MessageFormatException.class);
        assertThatThrownBy(() -> message.getFloatProperty("number")).isInstanceOf(MessageFormatException.class);
    }

    @Test
    void missingPropertyIsParsedAsNull() throws Exception {
        Message message = new MqMessage();

        assertThat(message.getBooleanProperty("a")).isFalse();
        assertThatThrownBy(() -> message.getIntProperty("a")).isInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> message.getFloatProperty("a")).isInstanceOf(NullPointerException.class);
    }

    @Test
    void propertiesThatCannotBeStoredAreRefused() throws Exception {
        Message message = new MqMessage();

        assertThatThrownBy(() -> message.setIntProperty("", 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> message.setIntProperty("mq.ttl", 1))
                .isInstanceOf(MessageFormatException.class)
                .hasMessageContaining("reserved");
        assertThatThrownBy(() -> message.setIntProperty("a,b", 1))
                .isInstanceOf(MessageFormatException.class)
                .hasMessageContaining("rename");
        assertThatThrownBy(() -> message.setObjectProperty("a", 'c')).isInstanceOf(MessageFormatException.class);
    }

    @Test
    void receivedBodyAndPropertiesAreReadOnlyUntilEachIsCleared() throws Exception {
        TextMessage message = (TextMessage) Codec.roundTrip(new MqTextMessage("a"));

        assertThatThrownBy(() -> message.setText("b")).isInstanceOf(MessageNotWriteableException.class);
        message.clearBody();
        message.setText("b");
        assertThatThrownBy(() -> message.setIntProperty("a", 1)).isInstanceOf(MessageNotWriteableException.class);
        message.clearProperties();
        message.setIntProperty("a", 1);
        assertThat(message.getText()).isEqualTo("b");
    }

    @Test
    void failedReadOfBytesDoesNotAdvance() throws Exception {
        BytesMessage message = new MqBytesMessage();
        message.writeObject("é");
        message.writeShort((short) -1);
        assertThatThrownBy(() -> message.readByte()).isInstanceOf(MessageNotReadableException.class);
        message.reset();

        assertThat(message.readUTF()).isEqualTo("é");
        assertThatThrownBy(() -> message.readUTF()).isInstanceOf(MessageEOFException.class);
        assertThatThrownBy(() -> message.readInt()).isInstanceOf(MessageEOFException.class);
        assertThat(message.readUnsignedShort()).isEqualTo(65_535);
        assertThat(message.readBytes(new byte[1])).isEqualTo(-1);
    }

    @Test
    void reusingAMessageDoesNotChangeWhatWasSent() throws Exception {
        BytesMessage message = new MqBytesMessage();
        message.writeByte((byte) 1);
        Record sent = MessageEncoder.toRecord(message);

        message.getBody(byte[].class)[0] = 2;
        message.clearBody();
        message.writeByte((byte) 3);

        assertThat(sent.payload().get()).isEqualTo((byte) 1);
    }

    @Test
    void streamReadsByteArraysInPieces() throws Exception {
        StreamMessage message = new MqStreamMessage(Arrays.asList(new byte[4], new byte[0], null, "x"));
        message.reset();
        byte[] buffer = new byte[2];

        assertThat(message.readBytes(buffer)).isEqualTo(2);
        assertThatThrownBy(() -> message.readObject()).isInstanceOf(MessageFormatException.class);
        for (int expected : new int[] {2, -1, 0, -1}) {
            assertThat(message.readBytes(buffer)).isEqualTo(expected);
        }
        assertThatThrownBy(() -> message.readInt()).isInstanceOf(NumberFormatException.class);
        assertThat(message.readString()).isEqualTo("x");
        assertThatThrownBy(() -> message.readObject()).isInstanceOf(MessageEOFException.class);
    }

    @Test
    void mapCopiesByteArrays() throws Exception {
        MapMessage message = new MqMapMessage();
        byte[] bytes = {1};
        message.setBytes("a", bytes);

        bytes[0] = 2;
        message.getBytes("a")[0] = 3;

        assertThat(message.getBytes("a")).containsExactly(1);
        assertThatThrownBy(() -> message.getString("a")).isInstanceOf(MessageFormatException.class);
    }
}
