package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProtobufOptionsTest extends WithRecordingNode {
    private static final String SCHEMA = """
            file {
              name: "shop.proto" package: "shop" syntax: "proto3" dependency: "google/protobuf/timestamp.proto"
              message_type { name: "Refund" }
              message_type {
                name: "Order"
                field { name: "id" number: 1 type: TYPE_UINT64 }
                field { name: "paid_at" number: 2 type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp" }
              }
            }""";
    private static final String ORDER = "08ffffffffffffffffff0112020801";
    private static final String DECODED = "{\"id\":\"18446744073709551615\",\"paidAt\":\"1970-01-01T00:00:01Z\"}";
    private static final String AS_ORDER = " --proto shop.binpb --proto-type Order";

    @BeforeEach
    void writeSchema() throws IOException {
        write("shop.binpb", SCHEMA);
    }

    private void write(String name, String schema) throws IOException {
        Files.write(
                mq.home().resolve(name),
                TextFormat.parse(schema, FileDescriptorSet.class).toByteArray());
    }

    private String serve(String hex) {
        String payload = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
        responder = request ->
                "{\"messages\": [{\"timestamp\": \"2026-01-01T00:00:00Z\", \"payload\": \"" + payload + "\"}]}";
        return payload;
    }

    @Test
    void readingCommandsDecodeAndTheirJsonKeepsThePayload() {
        String payload = serve(ORDER);

        for (String command : List.of("tail t -e", "message search t", "message get t 0", "dead-letters list g t")) {
            assertThat(mq.run(command + AS_ORDER).ok()).contains(DECODED);
            assertThat(mq.run(command + AS_ORDER + " --json").ok()).contains("\"decoded\":" + DECODED, payload);
        }
    }

    @Test
    void payloadThatDoesNotFitTheTypeIsReported() {
        serve(ORDER);
        assertThat(mq.run("tail t -e --proto shop.binpb --proto-type shop.Refund")
                        .failed(0))
                .contains("field 1, which does not fit shop.Refund");

        serve("6f6b");
        TestShell.Result result = mq.run("tail t -e" + AS_ORDER);
        assertThat(result.ok()).isEqualTo("ok\n");
        assertThat(result.errors()).contains("Message 0:0 cannot be decoded as shop.Order");
    }

    @Test
    void unusableSchemaIsRefusedBeforeAnythingIsConsumed() throws IOException {
        Files.writeString(mq.home().resolve("shop.proto"), "syntax = \"proto3\";");
        write("part.binpb", SCHEMA.replace("google/protobuf/timestamp", "money"));

        assertThat(mq.run("consume t --proto shop.proto").failed(2)).contains("source text", "buf build");
        assertThat(mq.run("consume t --proto part.binpb").failed(2)).contains("money.proto", "--include_imports");
        assertThat(mq.run("consume t --proto shop.binpb").failed(2)).contains("one of shop.Order, shop.Refund");
        assertThat(mq.run("consume t --proto-type Order").failed(2)).contains("requires --proto");
        assertThat(mq.run("consume t --exec cat" + AS_ORDER).failed(2)).contains("cannot be used with --exec");
        assertThat(requests).isEmpty();
    }
}
