package io.mq.cli.command;

import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "connection",
        aliases = {"connections", "clients"},
        description = "Show the connected producers and consumers, and close a connection.")
public record ConnectionCommand(CliInvocation call) {

    private static final Route CONNECTIONS = Route.of("client-connections");

    /** The number of topics or groups that a row of the list names. */
    private static final int NAMES_MAX = 3;

    static final class Filters {
        @Option(names = "--topic", paramLabel = "TOPIC", description = "Show only traffic of this topic.")
        private String topic;

        @Option(names = "--group", paramLabel = "GROUP", description = "Show only consumers in this group.")
        private String group;

        @Option(names = "--producers", description = "Show only connections that publish.")
        private boolean isProducersOnly;

        @Option(
                names = "--search",
                paramLabel = "TEXT",
                description =
                        "Show only connections with this text in their address, node, user, client, topics or groups.")
        private String search;

        @Option(
                names = "--sort",
                paramLabel = "COLUMN",
                description = "Sort by publishedPerSecond, deliveredPerSecond or since, in descending order.")
        private String sort;

        Route route() {
            return CONNECTIONS
                    .with("topic", topic)
                    .with("group", group)
                    .with("direction", isProducersOnly ? "publish" : null)
                    .with("search", search)
                    .with("sort", sort == null ? null : ListOptions.member(sort));
        }
    }

    @Command(name = "list", aliases = "ls", description = "List the client connections of all nodes, with their rates.")
    void list(@Mixin Filters filters) {
        // Rates change between requests, so a connection can appear on two pages.
        Map<String, Json> connections = new LinkedHashMap<>();
        Set<String> silentNodes = new TreeSet<>();
        String token = "";
        do {
            Json page = call.rest().get(filters.route().with("pageToken", token.isEmpty() ? null : token));
            page.objects("connections").forEach(each -> connections.putIfAbsent(each.text("id"), each));
            silentNodes.addAll(page.texts("silentNodes"));
            token = page.text("nextPageToken");
        } while (!token.isEmpty());

        List<Json> rows = List.copyOf(connections.values());
        call.show(Json.of("connections", rows).with("silentNodes", List.copyOf(silentNodes)), report -> {
            report.table(
                    rows.stream().map(ConnectionCommand::summary).toList(),
                    "id",
                    "node",
                    "address",
                    "user",
                    "since",
                    "publishes",
                    "publishedPerSecond",
                    "consumes",
                    "deliveredPerSecond",
                    "clientVersion");
            if (rows.isEmpty()) {
                call.shell().printStatus("No matching connections.");
            }
        });
        if (!silentNodes.isEmpty()) {
            call.shell()
                    .printStatus(
                            "The list is incomplete: no answer from %s.".formatted(String.join(", ", silentNodes)));
        }
    }

    private static Json summary(Json connection) {
        return connection
                .with("publishes", names(connection, "publish"))
                .with("consumes", names(connection, "consume"));
    }

    private static String names(Json connection, String direction) {
        List<String> names = connection.objects("flows").stream()
                .filter(flow -> flow.text("direction").equals(direction))
                .map(flow -> (flow.has("group") ? flow.text("group") + ":" : "") + flow.text("topic"))
                .toList();
        return names.size() <= NAMES_MAX
                ? String.join(",", names)
                : String.join(",", names.subList(0, NAMES_MAX)) + ",+" + (names.size() - NAMES_MAX);
    }

    @Command(name = "describe", aliases = "info", description = "Show a connection and its rate for each topic.")
    void describe(@Parameters(paramLabel = "ID") String id) {
        Json connection = call.rest().get(CONNECTIONS.below(id));
        call.show(
                connection,
                report -> report.fields(
                                connection, "id", "protocol", "node", "address", "user", "clientVersion", "since")
                        .table(
                                connection.objects("flows"),
                                "direction",
                                "topic",
                                "group",
                                "messages",
                                "messagesPerSecond",
                                "bytesPerSecond"));
    }

    @Command(
            name = "close",
            description =
                    "Close a connection. Its consumers stop, and other members get their messages. Producers reconnect.")
    void close(@Parameters(paramLabel = "ID") String id) {
        call.confirm("Close connection '%s' and stop its consumers".formatted(id));
        call.rest().send("DELETE", CONNECTIONS.below(id), null);
        call.done(Json.of("closed", id), "Closed connection '%s'.".formatted(id));
    }
}
