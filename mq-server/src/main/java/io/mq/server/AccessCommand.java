package io.mq.server;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The command that says who may do what, by the REST API of a running node. */
@Command(
        name = "access",
        description = "Shows and changes who may do what, through any node: users, their tokens, and rules.",
        optionListHeading = "%nOptions:%n",
        commandListHeading = "%nCommands:%n",
        footer = {
            "",
            "A rule is for alice or role:intern, allows or denies publish, consume, describe, create, alter, delete, seek,"
                    + " administer or all, for topic:orders, group:billing or cluster. Names may end with a star; %%u in"
                    + " them is the user's own. Example: mq access allow alice publish,describe 'topic:orders.*'",
            "",
            "Exit status: 0 done, 1 refused or failed, 2 bad option."
        },
        customSynopsis = "mq access [OPTIONS] COMMAND",
        sortOptions = false)
final class AccessCommand {

    private static final String ROLE = "role:";
    private static final String USER = "user:";

    @Spec
    private CommandSpec spec;

    @Mixin
    private RestClient rest;

    @Option(names = "--help", usageHelp = true, scope = ScopeType.INHERIT, description = "Show this and exit.")
    private boolean isHelpWanted;

    /** How a user gets a password. */
    static final class NewPassword {

        @Option(
                names = "--new-password-file",
                paramLabel = "FILE",
                description = "A file with the user's password. Without it, the password is asked for.")
        private Path file;

        String read(CommandSpec command) {
            if (file != null) {
                try {
                    return Files.readString(file).replaceFirst("\\R\\z", "");
                } catch (IOException e) {
                    throw new ParameterException(
                            command.commandLine(),
                            "--new-password-file %s cannot be read (%s)"
                                    .formatted(file, e.getClass().getSimpleName()));
                }
            }
            Console terminal = System.console();
            char[] first = terminal == null ? null : terminal.readPassword("New password: ");
            if (first == null) {
                throw new ParameterException(
                        command.commandLine(), "There is no terminal to ask for a password; give --new-password-file");
            }
            if (!Arrays.equals(first, terminal.readPassword("The same again: "))) {
                throw new ParameterException(command.commandLine(), "These are two different passwords");
            }
            return new String(first);
        }
    }

    @Command(name = "me", description = "Show who is asking.")
    int me() throws InterruptedException {
        return rest.call("GET", "/access/me", "");
    }

    @Command(name = "users", description = "List users and their roles.")
    int users() throws InterruptedException {
        return rest.call("GET", "/access/users", "");
    }

    @Command(name = "add-user", description = "Add a user.")
    int addUser(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--role",
                            split = ",",
                            paramLabel = "ROLE",
                            description = "admin, operator, publisher, consumer, viewer, or one of rules of yours.")
                    List<String> roles,
            @Option(
                            names = "--without-password",
                            description = "For one who comes with a certificate or a token alone.")
                    boolean isWithoutPassword,
            @Mixin NewPassword password)
            throws InterruptedException {
        Map<String, Object> user = new LinkedHashMap<>();
        user.put("name", name);
        user.put("roles", roles == null ? List.of() : roles);
        if (!isWithoutPassword) {
            user.put("password", password.read(spec));
        }
        return rest.call("POST", "/access/users", Json.of(user));
    }

    @Command(name = "set-roles", description = "Give a user other roles, in place of those that they have.")
    int setRoles(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "ROLE", arity = "0..*") List<String> roles)
            throws InterruptedException {
        return rest.call(
                "PATCH",
                "/access/users/" + rest.encoded(name),
                Json.of(Map.of("roles", roles == null ? List.of() : roles)));
    }

    @Command(name = "set-password", description = "Give a user another password; open calls with the old one end.")
    int setPassword(@Parameters(paramLabel = "NAME") String name, @Mixin NewPassword password)
            throws InterruptedException {
        return rest.call(
                "PATCH", "/access/users/" + rest.encoded(name), Json.of(Map.of("password", password.read(spec))));
    }

    @Command(name = "delete-user", description = "Delete a user with their tokens and the rules about them.")
    int deleteUser(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
        return rest.call("DELETE", "/access/users/" + rest.encoded(name), "");
    }

    @Command(name = "rules", description = "List the rules that were made; the roles from the start have their own.")
    int rules() throws InterruptedException {
        return rest.call("GET", "/access/rules", "");
    }

    @Command(name = "allow", description = "Allow a user, or all with a role, to do something.")
    int allow(
            @Parameters(paramLabel = "WHO") String subject,
            @Parameters(paramLabel = "OPERATIONS") String operations,
            @Parameters(paramLabel = "WHAT") String resource)
            throws InterruptedException {
        return addRule("allow", subject, operations, resource);
    }

    @Command(name = "deny", description = "Deny it, whatever else is allowed.")
    int deny(
            @Parameters(paramLabel = "WHO") String subject,
            @Parameters(paramLabel = "OPERATIONS") String operations,
            @Parameters(paramLabel = "WHAT") String resource)
            throws InterruptedException {
        return addRule("deny", subject, operations, resource);
    }

    private int addRule(String effect, String subject, String operations, String resource) throws InterruptedException {
        Map<String, Object> rule = who(subject);
        rule.put("effect", effect);
        rule.put("operations", List.of(operations.split(",", -1)));
        rule.put("resource", resource(resource));
        return rest.call("POST", "/access/rules", Json.of(rule));
    }

    /** A name alone is a user's. */
    private static Map<String, Object> who(String subject) {
        boolean isRole = subject.startsWith(ROLE);
        Map<String, Object> named = new LinkedHashMap<>();
        named.put(
                isRole ? "role" : "user",
                isRole || subject.startsWith(USER) ? subject.substring(ROLE.length()) : subject);
        return named;
    }

    /** A name alone is a topic's. */
    private static String resource(String text) {
        return text.contains(":") || text.equals("cluster") ? text : "topic:" + text;
    }

    @Command(name = "delete-rule", description = "Delete a rule.")
    int deleteRule(@Parameters(paramLabel = "ID") String id) throws InterruptedException {
        return rest.call("DELETE", "/access/rules/" + rest.encoded(id), "");
    }

    @Command(name = "why", description = "Tell which rule lets somebody do something, or keeps them from it.")
    int explain(
            @Parameters(paramLabel = "USER") String user,
            @Parameters(paramLabel = "OPERATION") String operation,
            @Parameters(paramLabel = "WHAT") String resource)
            throws InterruptedException {
        Map<String, String> query = new LinkedHashMap<>();
        query.put("user", user);
        query.put("operation", operation);
        query.put("resource", resource(resource));
        return rest.call(
                "GET",
                query.entrySet().stream()
                        .map(each -> each.getKey() + "=" + rest.encoded(each.getValue()))
                        .collect(Collectors.joining("&", "/access/why?", "")),
                "");
    }

    @Command(name = "quotas", description = "List how much users and roles may use.")
    int quotas() throws InterruptedException {
        return rest.call("GET", "/access/quotas", "");
    }

    @Command(
            name = "set-quota",
            description = "Bound what a user, or each user with a role, may use. What is left out has no bound.")
    int setQuota(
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
                    Long topics)
            throws InterruptedException {
        Map<String, Object> quota = who(subject);
        quota.put("publishBytes", publishBytes);
        quota.put("consumeBytes", consumeBytes);
        quota.put("publishMessages", publishMessages);
        quota.put("consumeMessages", consumeMessages);
        quota.put("connections", connections);
        quota.put("topics", topics);
        quota.values().removeIf(Objects::isNull);
        return rest.call("PUT", "/access/quotas", Json.of(quota));
    }

    @Command(name = "delete-quota", description = "Let somebody send and read as much as they like.")
    int deleteQuota(@Parameters(paramLabel = "WHO") String subject) throws InterruptedException {
        Map.Entry<String, Object> who = who(subject).entrySet().iterator().next();
        return rest.call(
                "DELETE",
                "/access/quotas?%s=%s"
                        .formatted(who.getKey(), rest.encoded(who.getValue().toString())),
                "");
    }

    @Command(name = "tokens", description = "List tokens: all for an administrator, their own for others.")
    int tokens() throws InterruptedException {
        return rest.call("GET", "/access/tokens", "");
    }

    @Command(name = "create-token", description = "Make a token for a program, and show it this once.")
    int createToken(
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
                    List<String> limits)
            throws InterruptedException {
        Map<String, Object> token = new LinkedHashMap<>();
        token.put("label", label);
        if (owner != null) {
            token.put("owner", owner);
        }
        if (lifetime != null) {
            token.put("expiresIn", lifetime);
        }
        token.put("limits", limits == null ? List.of() : limits);
        return rest.call("POST", "/access/tokens", Json.of(token));
    }

    @Command(name = "delete-token", description = "Take a token back; open calls with it end.")
    int deleteToken(@Parameters(paramLabel = "ID") String id) throws InterruptedException {
        return rest.call("DELETE", "/access/tokens/" + rest.encoded(id), "");
    }

    @Command(name = "audit", description = "List the last changes, refusals and failed sign-ins at the node of --url.")
    int audit(
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "How many, up to 1000. Default: 100.")
                    int limit)
            throws InterruptedException {
        return rest.call("GET", "/access/audit?limit=" + limit, "");
    }
}
