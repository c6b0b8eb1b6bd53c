package io.mq.cli.command;

import io.mq.cli.message.PayloadDecoder;
import io.mq.cli.protobuf.ProtobufDecoder;
import io.mq.cli.shell.Shell;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that decode protobuf payloads. */
final class ProtobufOptions {

    @Option(
            names = "--proto",
            paramLabel = "FILE",
            description = "Show protobuf payloads as JSON, using this descriptor set from 'protoc -o' or 'buf build'.")
    private Path descriptorSet;

    @Option(
            names = "--proto-type",
            paramLabel = "NAME",
            description = "The payloads' message type, such as shop.Order. Default: the only type in --proto.")
    private String type;

    boolean isGiven() {
        return descriptorSet != null || type != null;
    }

    PayloadDecoder decoder(Shell shell) {
        OptionValues.require(descriptorSet != null || type == null, "--proto-type requires --proto FILE");
        return isGiven() ? ProtobufDecoder.open(shell, descriptorSet, type) : PayloadDecoder.NONE;
    }
}
