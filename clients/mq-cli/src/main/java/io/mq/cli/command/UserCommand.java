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

        @Mixin
        private NewPassword password;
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
                Json.of("name", user.name).with("roles", user.roles).with("password", password));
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
            description = "Change a user's password, and end the open calls that use the old password.")
    void setPassword(@Parameters(paramLabel = "USER") String name, @Mixin NewPassword password) {
        call.relay("PATCH", USERS.belowUser(name), Json.of("password", password.read(call.shell())));
    }

    @Command(
            name = "delete",
            aliases = {"rm", "del", "remove"},
            description = "Delete a user, including their tokens and access rules.")
    void delete(@Parameters(paramLabel = "USER") String name) {
        call.confirmTarget("Delete user '" + name + "'");
        call.relay("DELETE", USERS.belowUser(name), null);
    }
}
