package io.mq.system.ageing;

import com.google.gson.JsonParser;
import io.mq.client.GroupSettings;
import io.mq.client.Message;
import io.mq.client.MqException;
import io.mq.client.StartFrom;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;

/** Short-lived users of the REST API and the console. */
final class RestVisits {

    static final String LASTING_USER = "scheduler";

    private RestVisits() {}

    static void createUser(AgeingNode node, String name) throws IOException, InterruptedException {
        node.rest("POST", "access/users", "{'name': '%s'}".formatted(name));
        node.rest(
                "POST",
                "access/rules",
                "{'effect': 'allow', 'user': '%s', 'operations': ['publish'], 'resource': 'topic:%s'}"
                        .formatted(name, Visit.TOPIC));
    }

    /** Leaves a token that expires, and the traces of a deleted user. */
    static void useTokens(Visit visit) throws Exception {
        AgeingNode node = visit.node();
        createToken(node, LASTING_USER);
        createUser(node, visit.name());
        String secret = createToken(node, visit.name());
        visit.connect(
                address -> AgeingNode.client(address)
                        .token(secret)
                        .allowPlainTextSignIn()
                        .build(),
                client -> AgeingNode.get(client.producer(Visit.TOPIC).send(Message.of("signed"))));
        node.rest("DELETE", "access/users/" + visit.name() + "?forget=true", "");
    }

    private static String createToken(AgeingNode node, String owner) throws IOException, InterruptedException {
        String created = node.rest(
                "POST", "access/tokens", "{'label': 'console', 'owner': '%s', 'expiresIn': '12h'}".formatted(owner));
        return JsonParser.parseString(created).getAsJsonObject().get("secret").getAsString();
    }

    /** Leaves a lease in a queue group with a rate limit. Such a group stays until the operator deletes it. */
    static void leaveLease(Visit visit) throws Exception {
        String group = visit.name();
        AgeingNode.get(visit.admin().alterGroup(group, GroupSettings.QUEUE.withRateLimit(1000), List.of(Visit.TOPIC)));
        AgeingNode.get(visit.admin().seek(Visit.TOPIC, group, OptionalInt.empty(), StartFrom.earliest(), false));
        String receive = "topics/%s/groups/%s/receive".formatted(Visit.TOPIC, group);
        String request =
                "{'wait': '10s', 'priorityOrder': %b}".formatted(visit.random().nextBoolean());
        AgeingNode.await()
                .until(() -> visit.node().rest("POST", receive, request).contains("token"));
        visit.node().rest("GET", "overview", "");
        AgeingNode.await()
                .ignoreExceptionsMatching(e -> e.getCause() instanceof MqException refusal
                        && refusal.reason().equals("GROUP_HAS_MEMBERS"))
                .untilAsserted(() -> AgeingNode.get(visit.admin().deleteGroup(group)));
    }
}
