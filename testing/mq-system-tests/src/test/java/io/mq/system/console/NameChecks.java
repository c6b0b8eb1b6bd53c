package io.mq.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.grpc.ManagedChannel;
import io.mq.batch.Seeds;
import io.mq.cli.TestShell;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.AdminServiceGrpc.AdminServiceBlockingStub;
import io.mq.proto.AlterUserRequest;
import io.mq.proto.CreateUserRequest;
import io.mq.proto.DeleteConsumerGroupRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.PrepareTransactionRequest;
import io.mq.proto.Record;
import io.mq.proto.TransactionPublish;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.ServerProcess;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Checks that whatever can be created is reachable through gRPC, REST, the command line and the console. It runs on the
 * node of {@link ConsoleIT}, because the real container and a real browser each have their own rules for paths.
 */
final class NameChecks {

    private static final int ALWAYS_TRIED = 3;

    /** The first {@link #ALWAYS_TRIED} pieces of each list are names themselves, and all are combined at random. */
    private static final List<String> RESOURCE_PIECES =
            List.of("...", "-h.jsp", "__proto__", "....x", "WEB-INF", "messages");

    private static final List<String> USER_PIECES = List.of(
            "CORP\\ann",
            "..",
            "../../../../../a",
            ".",
            "...",
            "/",
            "spiffe://a/",
            "-a b+c",
            "@;=?#&",
            "{\"<|>^`$[]}",
            Normalizer.normalize("ë名😀", Normalizer.Form.NFD));

    private final Browser browser;
    private final Api api;
    private final TestShell shell;
    private final AdminServiceBlockingStub admin;
    private final MessageQueueServiceBlockingStub queue;

    private NameChecks(Browser browser, Api api, TestShell shell, ManagedChannel channel) {
        this.browser = browser;
        this.api = api;
        this.shell = shell;
        this.admin = AdminServiceGrpc.newBlockingStub(channel);
        this.queue = MessageQueueServiceGrpc.newBlockingStub(channel);
    }

    static void run(Browser browser, ServerProcess server, Login login, Path home) {
        TestShell shell = TestShell.in(home, "");
        shell.run("context add admin --use --user admin --server %s --ca '%s' --password-file '%s'"
                        .formatted(
                                server.httpUrl(),
                                login.authorities().orElseThrow(),
                                login.secret().orElseThrow()))
                .ok();
        ManagedChannel channel = login.channel(server.grpcAddress()).build();
        try {
            NameChecks checks = new NameChecks(browser, new Api(server.httpUrl(), login), shell, channel);
            RESOURCE_PIECES.subList(0, ALWAYS_TRIED).forEach(checks::topicGroupAndXid);
            USER_PIECES.subList(0, ALWAYS_TRIED).forEach(checks::userRoleAndQuota);
            checks.userRoleAndQuota(String.join("", USER_PIECES));
            Seeds.forEach(2, random -> {
                checks.topicGroupAndXid(combine(RESOURCE_PIECES, random));
                checks.userRoleAndQuota(combine(USER_PIECES, random));
            });
        } finally {
            channel.shutdownNow();
        }
    }

    private static String combine(List<String> pieces, Random random) {
        return random.ints(random.nextInt(2, 8), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    }

    private void topicGroupAndXid(String name) {
        api.createTopic(name);
        api.commit(name, name, 0);
        queue.prepareTransaction(PrepareTransactionRequest.newBuilder()
                .setXid(name)
                .addPublishes(TransactionPublish.newBuilder().setTopic(name).addMessages(Record.getDefaultInstance()))
                .build());

        api.call("POST", "transactions/" + name + "/commit", Map.of());
        mq("transaction forget", name);
        assertThat(api.get("topics/" + name).get("messages").getAsLong())
                .as(name)
                .isOne();
        assertThat(mq("group describe", name)).contains(name);
        browser.open("topics?search=" + name);
        click("href", "#/topics/" + name);
        browser.sees("1 message found")
                .open("groups/" + name + "/settings")
                .sees("Filter")
                .open("cluster");

        queue.deleteConsumerGroup(
                DeleteConsumerGroupRequest.newBuilder().setConsumerGroup(name).build());
        mq("topic delete", name);
    }

    private void userRoleAndQuota(String name) {
        String stored = Normalizer.normalize(name, Normalizer.Form.NFC);
        String segment = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
        String path = "access/users/" + segment;
        admin.createUser(CreateUserRequest.newBuilder().setName(name).build());

        admin.alterUser(AlterUserRequest.newBuilder().setName(name).build());
        api.call("PUT", "access/quotas", Map.of("user", name, "topics", 1));
        mq("access delete-quota", "user:" + name);
        mq("user set-roles", name, name);
        browser.open("access/users");
        click("aria-label", "Edit " + stored);
        browser.confirm("Save").open("cluster");

        assertThat(api.call("PATCH", path, Map.of()).getAsJsonArray("roles"))
                .extracting(JsonElement::getAsString)
                .containsExactly(stored);
        api.call("DELETE", path, Map.of());
    }

    private String mq(String command, String... names) {
        return shell.run(command + " -- '" + String.join("' '", names) + "'").ok();
    }

    private void click(String attribute, String value) {
        String script = """
                const found = [...document.querySelectorAll('a, button')]
                    .find(control => control.getAttribute(arguments[0]) === arguments[1]);
                found?.click();
                return Boolean(found);""";
        Browser.eventually(() ->
                assertThat(browser.run(script, attribute, value)).as(value).isEqualTo(true));
    }
}
