package io.mq.cli.protobuf;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import io.mq.cli.message.CliMessage;
import io.mq.cli.message.PayloadDecoder;
import io.mq.cli.shell.Shell;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Converts payloads of one protobuf type to JSON, and warns on standard error of those that do not fit the type. */
public final class ProtobufDecoder implements PayloadDecoder {

    private final Shell shell;
    private final Descriptor type;
    private final JsonFormat.Printer printer;
    private boolean hasReportedUnknownFields;

    private ProtobufDecoder(Shell shell, Descriptor type, TypeRegistry types) {
        this.shell = shell;
        this.type = type;
        this.printer = JsonFormat.printer().usingTypeRegistry(types).omittingInsignificantWhitespace();
    }

    /** @param typeName null if the descriptor set has only one type */
    public static PayloadDecoder open(Shell shell, Path descriptorSet, String typeName) {
        DescriptorSet set = DescriptorSet.read(descriptorSet);
        return new ProtobufDecoder(
                shell,
                set.type(typeName),
                TypeRegistry.newBuilder().add(set.types()).build());
    }

    @Override
    public Optional<JsonElement> decode(CliMessage message) {
        try {
            DynamicMessage decoded =
                    DynamicMessage.parseFrom(type, message.content().payload());
            reportUnknownFields(message, decoded.getUnknownFields().asMap().keySet());
            return Optional.of(JsonParser.parseString(printer.print(decoded)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException | JsonParseException e) {
            return undecoded(message, e.getMessage());
        } catch (StackOverflowError e) {
            // The parser's nesting limit starts anew inside each Any.
            return undecoded(message, "it is nested too deeply");
        }
    }

    private Optional<JsonElement> undecoded(CliMessage message, String why) {
        shell.printStatus("Message %s cannot be decoded as %s and is shown as it is: %s"
                .formatted(message.place(), type.getFullName(), why));
        return Optional.empty();
    }

    private void reportUnknownFields(CliMessage message, Set<Integer> numbers) {
        if (!numbers.isEmpty() && !hasReportedUnknownFields) {
            hasReportedUnknownFields = true;
            shell.printStatus(
                    "Message %s has field %s, which does not fit %s and is left out; check --proto and --proto-type."
                            .formatted(message.place(), numbers.iterator().next(), type.getFullName()));
        }
    }
}
