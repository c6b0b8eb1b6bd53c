package io.mq.cli.command;

import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "access",
        description = "Show and change who may do what: rules, tokens, quotas and the audit.",
        footer = "A rule is for alice or role:intern, allows or denies publish, consume, describe, create, alter,"
                + " delete, seek, administer or all, for topic:orders, group:billing or cluster. Names may end with a"
                + " star; %%u in them is the user's own.")
public record AccessCommand(Call call) {

    private static final String ROLE = "role:";
    private static final String USER = "user:";

    @Command(name = "me", aliases = "whoami", description = "Show who is asking.")
    void me() {
        call.relay("GET", Route.of("access", "me"), null);
    }

    @Command(name = "users", description = "The same as 'mq user list'.")
    void users() {
        new UserCommand(call).list();
    }

    @Command(name = "add-user", description = "The same as 'mq user add'.")
    void addUser(@Mixin UserCommand.NewUser user) {
        new UserCommand(call).add(user);
    }

    @Command(name = "set-roles", description = "The same as 'mq user set-roles'.")
    void setRoles(
            @Parameters(paramLabel = "USER") String name,
            @Parameters(paramLabel = "ROLE", arity = "0..*") List<String> roles) {
        new UserCommand(call).setRoles(name, roles);
    }

    @Command(name = "set-password", description = "The same as 'mq user set-password'.")
    void setPassword(@Parameters(paramLabel = "USER") String name, @Mixin UserCommand.NewPassword password) {
        new UserCommand(call).setPassword(name, password);
    }

    @Command(name = "delete-user", description = "The same as 'mq user delete'.")
    void deleteUser(@Parameters(paramLabel = "USER") String name) {
        new UserCommand(call).delete(name);
    }

    @Command(name = "rules", description = "List the rules that were made; the roles from the start have their own.")
    void rules() {
        call.relay("GET", Route.of("access", "rules"), null);
    }

    @Command(name = "allow", description = "Allow a user, or all with a role, to do something.")
    void allow(
            @Parameters(paramLabel = "WHO") String subject,
            @Parameters(paramLabel = "OPERATIONS") String operations,
            @Parameters(paramLabel = "WHAT") String resource) {
        addRule("allow", subject, operations, resource);
    }

    @Command(name = "deny", description = "Deny it, whatever else is allowed.")
    void deny(
            @Parameters(paramLabel = "WHO") String subject,
            @Parameters(paramLabel = "OPERATIONS") String operations,
            @Parameters(paramLabel = "WHAT") String resource) {
        addRule("deny", subject, operations, resource);
    }

    private void addRule(String effect, String subject, String operations, String resource) {
        Json rule = who(subject)
                .with("effect", effect)
                .with("operations", List.of(operations.split(",", -1)))
                .with("resource", resource(resource));
        call.relay("POST", Route.of("access", "rules"), rule);
    }

    /** Parses {@code role:NAME} or {@code user:NAME}. A name without a prefix means a user. */
    private static Json who(String subject) {
        boolean isRole = subject.startsWith(ROLE);
        return Json.of(
                isRole ? "role" : "user",
                isRole || subject.startsWith(USER) ? subject.substring(ROLE.length()) : subject);
    }

    /** Adds the prefix {@code topic:} to a resource name that has no type. */
    private static String resource(String text) {
        return text.contains(":") || text.equals("cluster") ? text : "topic:" + text;
    }

    @Command(name = "delete-rule", description = "Delete a rule.")
    void deleteRule(@Parameters(paramLabel = "ID") String id) {
        call.confirmTarget("Delete rule " + id);
        call.relay("DELETE", Route.of("access", "rules", id), null);
    }

    @Command(name = "why", description = "Tell which rule lets somebody do something, or keeps them from it.")
    void explain(
            @Parameters(paramLabel = "USER") String user,
            @Parameters(paramLabel = "OPERATION") String operation,
            @Parameters(paramLabel = "WHAT") String resource) {
        call.relay(
                "GET",
                Route.of("access", "why")
                        .with("user", user)
                        .with("operation", operation)
                        .with("resource", resource(resource)),
                null);
    }

    @Command(name = "quotas", description = "List how much users and roles may use.")
    void quotas() {
        call.relay("GET", Route.of("access", "quotas"), null);
    }

    @Command(
            name = "set-quota",
            description = "Bound what a user, or each user with a role, may use. What is left out has no bound.")
    void setQuota(
            @Parameters(paramLabel = "WHO") String subject,
            @Option(names = "--publish-bytes", paramLabel = "N", description = "Bytes sent to a node each second.")
                    Long publishBytes,
            @Option(names = "--consume-bytes", paramLabel = "N", description = "Bytes read from a node each second.")
                    Long consumeBytes,
            @Option(
                            names = "--publish-messages",
                            paramLabel = "N",
                            description = "Messages sent to a node each second.")
                    Long publishMessages,
            @Option(
                            names = "--consume-messages",
                            paramLabel = "N",
                            description = "Messages read from a node each second.")
                    Long consumeMessages,
            @Option(names = "--connections", paramLabel = "N", description = "Open gRPC connections to a node.")
                    Long connections,
            @Option(names = "--topics", paramLabel = "N", description = "Topics that the user has created.")
                    Long topics) {
        Json quota = who(subject)
                .with("publishBytes", publishBytes)
                .with("consumeBytes", consumeBytes)
                .with("publishMessages", publishMessages)
                .with("consumeMessages", consumeMessages)
                .with("connections", connections)
                .with("topics", topics);
        call.relay("PUT", Route.of("access", "quotas"), quota);
    }

    @Command(name = "delete-quota", description = "Let somebody send and read as much as they like.")
    void deleteQuota(@Parameters(paramLabel = "WHO") String subject) {
        Json who = who(subject);
        String kind = who.has("role") ? "role" : "user";
        call.confirmTarget("Delete the quota of " + subject);
        call.relay("DELETE", Route.of("access", "quotas").with(kind, who.text(kind)), null);
    }

    @Command(name = "tokens", description = "List tokens: all for an administrator, their own for others.")
    void tokens() {
        call.relay("GET", Route.of("access", "tokens"), null);
    }

    @Command(name = "create-token", description = "Make a token for a program, and show it this once.")
    void createToken(
            @Parameters(paramLabel = "LABEL") String label,
            @Option(names = "--owner", paramLabel = "USER", description = "Whose it is. Default: who asks.")
                    String owner,
            @Option(names = "--expires-in", paramLabel = "DURATION", description = "Such as 90d. Default: never.")
                    String lifetime,
            @Option(
                            names = "--only",
                            paramLabel = "PERMISSION",
                            description = "What it is good for, as 'publish topic:orders'; may be given again. Default:"
                                    + " all that its owner may do.")
                    List<String> limits) {
        Json token = Json.of("label", label)
                .with("owner", owner)
                .with("expiresIn", lifetime)
                .with("limits", limits);
        call.relay("POST", Route.of("access", "tokens"), token);
    }

    @Command(name = "delete-token", description = "Take a token back; open calls with it end.")
    void deleteToken(@Parameters(paramLabel = "ID") String id) {
        call.confirmTarget("Delete token " + id);
        call.relay("DELETE", Route.of("access", "tokens", id), null);
    }

    @Command(name = "audit", description = "List the last changes, refusals and failed sign-ins at this node.")
    void audit(
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "How many, up to 1000. Default: 100.")
                    int limit,
            @Option(names = "--outcome", paramLabel = "done|refused|failed", description = "Only those.")
                    String outcome) {
        call.relay("GET", Route.of("access", "audit").with("limit", limit).with("outcome", outcome), null);
    }
}
