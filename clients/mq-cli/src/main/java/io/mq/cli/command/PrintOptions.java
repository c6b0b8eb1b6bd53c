package io.mq.cli.command;

import io.mq.cli.message.PayloadDecoder;
import io.mq.cli.message.PrintSink;
import io.mq.cli.message.Sink;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that set the output format of consumed messages. */
final class PrintOptions {

    @Option(
            names = "--format",
            paramLabel = "TEXT",
            description = "Output format, with %%s (payload), %%S (payload size), %%k (key), %%h (headers), %%t"
                    + " (topic), %%p (partition), %%o (offset), %%T (timestamp in ms), \\n, \\t and \\0."
                    + " Default: %%s\\n.")
    private String format;

    @Option(
            names = {"--key-separator", "-K"},
            paramLabel = "TEXT",
            description = "Print the key and this separator before each payload.")
    private String keySeparator;

    @Mixin
    private ProtobufOptions protobuf;

    void setFormat(String text) {
        format = text;
    }

    boolean isGiven() {
        return format != null || keySeparator != null || protobuf.isGiven();
    }

    Sink sink(CliInvocation call) {
        OptionValues.require(
                call.isJson() ? format == null && keySeparator == null : format == null || keySeparator == null,
                "specify only one of --json, --format and --key-separator");
        PayloadDecoder decoder = protobuf.decoder(call.shell());
        if (call.isJson()) {
            return PrintSink.json(call.shell(), decoder);
        }
        String key = keySeparator == null ? "" : "%k" + keySeparator.replace("%", "%%");
        return PrintSink.formatted(call.shell(), format == null ? key + "%s\n" : format, decoder);
    }
}
