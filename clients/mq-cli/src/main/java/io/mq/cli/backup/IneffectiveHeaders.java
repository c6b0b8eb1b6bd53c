package io.mq.cli.backup;

import io.mq.batch.ExpiryHeaders;
import io.mq.batch.Record.Header;
import io.mq.cli.shell.Json;
import java.util.List;
import java.util.function.Consumer;

/**
 * Removes malformed expiry headers from what a restore sends by REST. Earlier releases stored and ignored them, but a
 * node now refuses them, which would fail the whole restore.
 */
final class IneffectiveHeaders {

    private IneffectiveHeaders() {}

    /** Changes the entry, and returns it. */
    static Json removeFrom(Json entry, Consumer<String> notes) {
        for (String member : List.of("message", "definition", "edit")) {
            Json headers = entry.object(member).object("headers");
            List<Json> list = entry.object(member).objects("headerList");
            for (String name : List.copyOf(headers.names())) {
                if (isIneffective(name, headers.text(name), notes)) {
                    headers.with(name, null);
                }
            }
            if (!list.isEmpty()) {
                List<Json> rest = list.stream()
                        .filter(header -> !isIneffective(header.text("name"), header.text("value"), notes))
                        .toList();
                entry.object(member).with("headerList", rest);
            }
        }
        return entry;
    }

    private static boolean isIneffective(String name, String value, Consumer<String> notes) {
        boolean isIneffective =
                ExpiryHeaders.findProblem(new Header(name, value)).isPresent();
        if (isIneffective) {
            notes.accept("Left out malformed %s headers of scheduled or edited messages, which had no effect."
                    .formatted(name));
        }
        return isIneffective;
    }
}
