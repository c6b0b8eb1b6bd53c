package io.mq.cli.command;

import io.mq.cli.node.Route;
import io.mq.cli.node.SignIn;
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
        footer = "'mq access' has rules, tokens and quotas.")
public record UserCommand(Call call) {

    private static final Route USERS = Route.of("access", "users");

    static final class NewPassword {

        @Option(
                names = "--new-password-file",
                paramLabel = "FILE",
                description = "A file with the user's password. Without it, the password is asked for.")
        private Path file;

        String read(Shell shell) {
            if (file != null) {
                return SignIn.readSecret("--new-password-file", file);
            }
            Optional<String> first = shell.askSecret("New password");
            Values.require(first.isPresent(), "There is no terminal to ask for a password; give --new-password-file");
            Values.require(first.equals(shell.askSecret("The same again")), "These are two different passwords");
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
                description = "admin, operator, publisher, consumer, viewer, or one of rules of yours.")
        private List<String> roles = new ArrayList<>();

        @Option(names = "--without-password", description = "For one who comes with a certificate or a token alone.")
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

    @Command(name = "set-roles", description = "Give a user other roles, in place of those that they have.")
    void setRoles(
            @Parameters(paramLabel = "USER") String name,
            @Parameters(paramLabel = "ROLE", arity = "0..*") List<String> roles) {
        call.relay("PATCH", USERS.below(name), Json.of("roles", roles == null ? List.of() : roles));
    }

    @Command(
            name = "set-password",
            aliases = "passwd",
            description = "Give a user another password; open calls with the old one end.")
    void setPassword(@Parameters(paramLabel = "USER") String name, @Mixin NewPassword password) {
        call.relay("PATCH", USERS.below(name), Json.of("password", password.read(call.shell())));
    }

    @Command(
            name = "delete",
            aliases = {"rm", "del", "remove"},
            description = "Delete a user with their tokens and the rules about them.")
    void delete(@Parameters(paramLabel = "USER") String name) {
        call.confirmTarget("Delete user '" + name + "'");
        call.relay("DELETE", USERS.below(name), null);
    }
}
