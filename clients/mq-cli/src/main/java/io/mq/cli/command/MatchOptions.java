package io.mq.cli.command;

import io.mq.cli.command.OptionValues.Header;
import io.mq.cli.message.CliMessage;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select messages for {@code mq message search}, {@code mq tail} and {@code mq scheduled}. */
final class MatchOptions {

    @Parameters(index = "0", paramLabel = "TOPIC")
    private String topic;

    @Parameters(
            index = "1",
            paramLabel = "TEXT",
            arity = "0..1",
            description = "Select only messages whose payload, key or headers contain this text, ignoring case.")
    private String text;

    @Option(
            names = {"--key", "-k"},
            paramLabel = "KEY",
            description = "Select only messages with this key.")
    private String key;

    @Option(
            names = {"--header", "-H"},
            paramLabel = "NAME=VALUE",
            description = "Select only messages with this header. NAME= matches any value.")
    private List<Header> headers;

    @Option(
            names = "--filter",
            paramLabel = "SELECTOR",
            description = "Select only messages that match this selector on headers and JSON fields, such as"
                    + " \"total > 100\" or \"items[*].sku = 'tea'\".")
    private String filter;

    @Option(
            names = {"--partition", "-p"},
            paramLabel = "N",
            description = "Use only this partition. Default: all partitions.")
    private Integer partition;

    String topic() {
        return topic;
    }

    Route route(Object... resource) {
        OptionValues.require(
                text == null || !topic.matches("-\\d+"),
                "use -n " + topic.replace("-", "") + " to set the number of messages");
        Route route = Route.of("topics", topic)
                .below(resource)
                .with("text", text)
                .with("key", key)
                .with("filter", filter)
                .with("partition", partition);
        for (Map.Entry<String, String> header : Header.byName(headers).entrySet()) {
            route = route.with("header." + header.getKey(), header.getValue());
        }
        return route;
    }

    List<CliMessage> messagesOf(Json page) {
        return page.objects("messages").stream()
                .map(message -> CliMessage.of(topic, message))
                .toList();
    }
}
