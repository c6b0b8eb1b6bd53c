package io.mq.cli.command;

import io.mq.cli.node.CredentialOptions;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Shell;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "user",
        aliases = "users",
        description = "List, add, change and delete users.",
        footer = "Use 'mq access' to manage rules, tokens and quotas.")
public record UserCommand(CliInvocation call) {

    private static final Route USERS = Route.of("access", "users");

    static final class NewPassword {

        @Option(
                names = "--new-password-file",
                paramLabel = "FILE",
                description = "Read the user's new password from this file instead of prompting for it.")
        private Path file;

        String read(Shell shell) {
            if (file != null) {
                return CredentialOptions.readSecret("--new-password-file", file);
            }
            Optional<String> first = shell.askSecret("New password");
            OptionValues.require(
                    first.isPresent(), "cannot prompt for a password without a terminal; use --new-password-file");
            OptionValues.require(first.equals(shell.askSecret("Repeat the password")), "the passwords do not match");
            return first.orElseThrow();
        }
    }

    static final class NewUser {

        @Parameters(paramLabel = "NAME")
        private String name;

        @Option(
                names = "--role",
                split = ",",
                paramLabel = "ROLE",
                description = "The user's roles: admin, operator, publisher, consumer, viewer, or a custom role"
                        + " from your access rules.")
        private List<String> roles = new ArrayList<>();

        @Option(
                names = "--without-password",
                description = "Create a user who authenticates only with a certificate or token.")
        private boolean isWithoutPassword;

        @Option(
                names = "--take-over",
                description = "Confirm that rules with %%u may give this user topics or groups of another user.")
        private boolean takesOver;

        @Mixin
        private NewPassword password;
    }

    static final class PasswordChange {

        @Parameters(paramLabel = "USER")
        private String name;

        @Option(
                names = "--revoke-tokens",
                description = "Also revoke the API tokens that the user owns or has created.")
        private boolean revokesTokens;

        @Mixin
        private NewPassword password;
    }

    static final class Deletion {

        @Parameters(paramLabel = "USER")
        private String name;

        @Option(
                names = "--forget",
                description = "Free the name, also of a user who is already deleted. A certificate or single sign-on"
                        + " can then use it again.")
        private boolean forgets;
    }

    @Command(name = "list", aliases = "ls", description = "List users and their roles.")
    void list() {
        call.relay("GET", USERS, null);
    }

    @Command(
            name = "add",
            aliases = {"create", "declare"},
            description = "Add a user.")
    void add(@Mixin NewUser user) {
        String password = user.isWithoutPassword ? null : user.password.read(call.shell());
        call.relay(
                "POST",
                USERS,
                Json.of("name", user.name)
                        .with("roles", user.roles)
                        .with("password", password)
                        .with("takeOver", user.takesOver ? true : null));
    }

    @Command(name = "set-roles", description = "Replace a user's roles.")
    void setRoles(
            @Parameters(paramLabel = "USER") String name,
            @Parameters(paramLabel = "ROLE", arity = "0..*") List<String> roles) {
        call.relay("PATCH", USERS.belowUser(name), Json.of("roles", roles == null ? List.of() : roles));
    }

    @Command(
            name = "set-password",
            aliases = "passwd",
            description = "Change a user's password, end their console sessions and open calls, and list their tokens.")
    void setPassword(@Mixin PasswordChange change) {
        String password = change.password.read(call.shell());
        // Ask first, because users who change their own password cannot make another call with the old one.
        boolean revokes = change.revokesTokens || (call.asks() && offerToRevoke(change.name));
        call.relay(
                "PATCH",
                USERS.belowUser(change.name),
                Json.of("password", password).with("revokeTokens", revokes ? true : null));
    }

    private boolean offerToRevoke(String user) {
        List<Json> tokens = call.rest().get(Route.of("access", "tokens")).objects("tokens").stream()
                .filter(token -> (token.text("owner").equals(user)
                                || token.find("createdBy").equals(Optional.of(user)))
                        && !token.find("session").equals(Optional.of("true")))
                .toList();
        tokens.forEach(token -> call.shell()
                .printStatus("Token %s (%s) of %s, created %s"
                        .formatted(
                                token.text("id"), token.text("label"), token.text("owner"), token.text("createdAt"))));
        return !tokens.isEmpty()
                && call.shell().confirm("Revoke these tokens too, as you should if the old password was stolen?");
    }

    @Command(
            name = "revoke-tokens",
            description = "Revoke all API tokens that a user owns or has created, and end their open calls.")
    void revokeTokens(@Parameters(paramLabel = "USER") String name) {
        call.confirm("Revoke all tokens that '" + name + "' owns or has created for others");
        call.relay("PATCH", USERS.belowUser(name), Json.of("revokeTokens", true));
    }

    @Command(
            name = "delete",
            aliases = {"rm", "del", "remove"},
            description = "Delete a user, including their tokens and access rules, and lock the name out.")
    void delete(@Mixin Deletion user) {
        call.confirmTarget("Delete user '" + user.name + "'");
        call.relay("DELETE", USERS.belowUser(user.name).with("forget", user.forgets ? true : null), null);
    }
}
