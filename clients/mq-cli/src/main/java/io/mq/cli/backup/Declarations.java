package io.mq.cli.backup;

import io.mq.cli.node.RefusedException;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.util.Optional;

/** Declares saved groups and schedules. */
final class Declarations {

    private Declarations() {}

    /**
     * An earlier release may have stored a filter or cron expression that a node now refuses as ambiguous. The refusal
     * names a spelling with the stored meaning, which is then declared instead.
     */
    static void put(RestClient rest, Route route, Json definition, String expression) {
        while (true) {
            try {
                rest.send("PUT", route, definition);
                return;
            } catch (RefusedException e) {
                Optional<String> equivalent = e.problem().object("metadata").find("equivalent");
                if (equivalent.isEmpty() || equivalent.equals(definition.find(expression))) {
                    throw e;
                }
                definition.with(expression, equivalent.get());
            }
        }
    }
}
