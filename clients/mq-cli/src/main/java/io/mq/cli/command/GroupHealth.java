package io.mq.cli.command;

import io.mq.cli.shell.Json;
import java.util.List;
import java.util.stream.Stream;

/** Prepares a group's state and stalls for text output. */
final class GroupHealth {

    private GroupHealth() {}

    /** Returns a copy of a group with the state "stalled" if it has stalls. The API calls such a group "stuck". */
    static Json withShownState(Json group) {
        return group.objects("stalls").isEmpty()
                ? group
                : new Json(group.members().deepCopy()).with("state", "stalled");
    }

    /** Returns two lines for each stall: the cause and the next step. */
    static List<String> stallLines(String name, Json group) {
        return group.objects("stalls").stream()
                .flatMap(stall -> Stream.of(
                        "Group '%s' has been stalled since %s: %s."
                                .formatted(name, stall.text("since"), stall.text("description")),
                        "  " + stall.text("advice") + connectionOf(group, stall.text("consumerId"))))
                .toList();
    }

    private static String connectionOf(Json group, String consumerId) {
        return group.objects("members").stream()
                .filter(member -> member.text("consumerId").equals(consumerId))
                .flatMap(member -> member.find("connection").stream())
                .findFirst()
                .map(" The member's connection is %s."::formatted)
                .orElse("");
    }
}
