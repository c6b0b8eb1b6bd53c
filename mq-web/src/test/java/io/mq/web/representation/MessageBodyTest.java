package io.mq.web.representation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.web.response.BodySources;
import jakarta.json.bind.JsonbBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MessageBodyTest {

    @ParameterizedTest
    @EnumSource
    void incrementalEncodingProducesSameJson(Encoding encoding) {
        byte[] noise = new byte[200_001];
        new Random(1).nextBytes(noise);
        List<ByteBuffer> payloads = List.of(
                ByteBuffer.wrap(noise),
                ByteBuffer.allocate(0),
                StandardCharsets.UTF_8.encode("a\uD83D\uDE00\"\\\u0001\u00e4".repeat(30_001)),
                ByteBuffer.wrap(noise, 7, 20_000));
        MessageBody body = new MessageBody(encoding);
        body.appendJson(payloads.stream().map(body::encode).toList());
        long length = body.length();
        String whole = JsonbBuilder.create()
                .toJson(payloads.stream().map(encoding::encode).toList());

        assertThat(body.heldBytes()).isLessThan(600_000);
        assertThat(BodySources.text(body)).isEqualTo(whole);
        assertThat(length).isEqualTo(encoding == Encoding.UTF8 ? -1 : whole.length());
    }
}
