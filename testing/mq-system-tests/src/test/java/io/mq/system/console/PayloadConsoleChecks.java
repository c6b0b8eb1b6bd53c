package io.mq.system.console;

import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_BYTES;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_ENUM;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_FLOAT;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_INT32;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_INT64;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_MESSAGE;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_SFIXED64;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_SINT32;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_STRING;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_UINT64;
import static org.assertj.core.api.Assertions.assertThat;
import static org.openqa.selenium.Keys.SPACE;

import com.google.protobuf.Any;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Struct;
import com.google.protobuf.TextFormat;
import com.google.protobuf.Timestamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.openqa.selenium.WebElement;

/** Checks how the message browser filters and shows JSON and protobuf payloads. */
record PayloadConsoleChecks(Browser browser, Api api) {

    /** A field of the test's message, with its value in protobuf's text format and as the console shows it. */
    private record Sample(String name, FieldDescriptorProto.Type type, String typeName, String text, String shown) {}

    private static final List<Sample> SAMPLES = List.of(
            new Sample("id", TYPE_UINT64, "", "18446744073709551615", "\"18446744073709551615\""),
            new Sample("state", TYPE_ENUM, ".shop.State", "PAID", "\"PAID\""),
            new Sample("note", TYPE_STRING, "", "'<b>tea</b>'", "\"<b>tea</b>\""),
            new Sample("debt", TYPE_INT64, "", "-9007199254740993", "\"-9007199254740993\""),
            new Sample("delta", TYPE_SINT32, "", "-3", "-3"),
            new Sample("hash", TYPE_SFIXED64, "", "-2", "\"-2\""),
            new Sample("rate", TYPE_FLOAT, "", "0.1", "0.1"),
            new Sample("raw", TYPE_BYTES, "", "'job'", "\"am9i\""),
            new Sample("sizes", TYPE_INT32, "", "[-1, 300]", "[ -1, 300 ]"),
            new Sample(
                    "at",
                    TYPE_MESSAGE,
                    ".google.protobuf.Timestamp",
                    "{seconds: 1 nanos: 5000}",
                    "\"1970-01-01T00:00:01.000005Z\""),
            new Sample(
                    "extra",
                    TYPE_MESSAGE,
                    ".google.protobuf.Struct",
                    "{fields {key: 'a' value {bool_value: true}}}",
                    "{ \"a\": true }"),
            new Sample(
                    "any",
                    TYPE_MESSAGE,
                    ".google.protobuf.Any",
                    "{type_url: 'x/shop.Order' value: '\\x08\\x07\\x78\\x01'}",
                    "{ \"@type\": \"x/shop.Order\", \"id\": \"7\", \"@unknownFields\": [ 15 ] }"),
            new Sample(
                    "twice",
                    TYPE_MESSAGE,
                    ".google.protobuf.Any",
                    "{type_url: 'x/shop.Order' value: '\\xa0\\x01\\x01\\xa8\\x01\\x02'}",
                    "{ \"@type\": \"x/shop.Order\", \"card\": 2 }"));

    void jsonFieldsAreFilteredAndShownAsColumns() throws IOException {
        api.createTopic("sales");
        api.publish(
                "sales",
                "{\"id\":1,\"amount\":20,\"customer\":{\"name\":\"Bo\"},\"text\":\"" + "x".repeat(9000) + "\"}",
                "{\"id\":9007199254740993,\"amount\":189,\"customer\":{\"name\":\"<i>Al\"},\"a,b\":[\"tea\"]}");

        browser.open("topics/sales/messages")
                .sees("id amount customer.name", "9007199254740993 189 <i>Al", "1 20 Bo")
                .check("json-columns");
        assertThat(browser.text()).containsPattern("\\d\\d:\\d\\d:\\d\\d\\.\\d{3} ");
        browser.press("Columns")
                .focus("amount")
                .keys(SPACE)
                .focus("$.\"a,b\"[0]")
                .keys(SPACE)
                .check("choose-columns");
        browser.press("Show").sees("9007199254740993 <i>Al tea").reload().sees("9007199254740993 <i>Al tea", "1 Bo …");

        browser.open("topics/sales/messages?filter=amount>100").sees("189", "1 message found, 2 looked at");
        browser.open("topics/sales/messages?filter=amuont>100").sees("has a header or JSON field named 'amuont'");
        browser.open("topics/sales/tail?header=amount").sees("No examined message has a header named 'amount'");
    }

    void protobufIsDecoded(Path directory) throws IOException, DescriptorValidationException {
        FileDescriptor schema = schema();
        DynamicMessage.Builder order = DynamicMessage.newBuilder(schema.findMessageTypeByName("Order"));
        for (Sample sample : SAMPLES) {
            TextFormat.merge(sample.name() + ": " + sample.text(), order);
        }
        api.createTopic("encoded");
        api.call(
                "POST",
                "topics/encoded/messages",
                Map.of(
                        "payload",
                        Base64.getEncoder().encodeToString(order.build().toByteArray())));
        api.publish("encoded", "oops");

        browser.open("topics/encoded/messages").press("Protobuf").sees("Descriptor set");
        choose(Files.writeString(directory.resolve("shop.proto"), "syntax = \"proto3\";"))
                .sees(".proto source text");
        choose(write(
                        directory.resolve("part.binpb"),
                        schema.toProto().toBuilder()
                                .addDependency("money.proto")
                                .build()))
                .sees("lacks the imported file money.proto");
        choose(write(directory.resolve("shop.binpb"), schema.toProto()))
                .sees("shop.Order")
                .check("choose-protobuf");
        browser.press("Decode")
                .sees("18446744073709551615 PAID <b>tea</b>")
                .reload()
                .press("0:0");
        SAMPLES.forEach(sample -> browser.sees("\"" + sample.name() + "\": " + sample.shown()));
        browser.check("protobuf").press("0:1").sees("not a valid shop.Order");

        api.reject("encoded", "encoded", "unwanted");
        browser.open("dead-letters/encoded/encoded?message=0:0").sees("\"state\": \"PAID\"");
        browser.press("Protobuf: Order").press("Stop decoding").seesNo("PAID");
    }

    private Browser choose(Path file) {
        ((WebElement) browser.run("return document.querySelector('[type=file]')")).sendKeys(file.toString());
        return browser;
    }

    private static Path write(Path path, FileDescriptorProto file) throws IOException {
        return Files.write(
                path, FileDescriptorSet.newBuilder().addFile(file).build().toByteArray());
    }

    private static FileDescriptor schema() throws DescriptorValidationException {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder()
                .setName("shop.proto")
                .setPackage("shop")
                .setSyntax("proto3");
        var state = file.addEnumTypeBuilder().setName("State");
        state.addValueBuilder().setName("OPEN").setNumber(0);
        state.addValueBuilder().setName("PAID").setNumber(1);
        DescriptorProto.Builder order = file.addMessageTypeBuilder().setName("Order");
        for (Sample sample : SAMPLES) {
            var field = order.addFieldBuilder()
                    .setName(sample.name())
                    .setNumber(order.getFieldCount())
                    .setType(sample.type())
                    .setLabel(sample.text().startsWith("[") ? Label.LABEL_REPEATED : Label.LABEL_OPTIONAL);
            if (!sample.typeName().isEmpty()) {
                field.setTypeName(sample.typeName());
            }
        }
        order.addOneofDeclBuilder().setName("payment");
        order.addFieldBuilder()
                .setName("cash")
                .setNumber(20)
                .setType(TYPE_INT32)
                .setOneofIndex(0);
        order.addFieldBuilder()
                .setName("card")
                .setNumber(21)
                .setType(TYPE_INT32)
                .setOneofIndex(0);
        List<FileDescriptor> imports = List.of(
                Timestamp.getDescriptor().getFile(),
                Struct.getDescriptor().getFile(),
                Any.getDescriptor().getFile());
        imports.forEach(imported -> file.addDependency(imported.getName()));
        return FileDescriptor.buildFrom(file.build(), imports.toArray(FileDescriptor[]::new));
    }
}
