package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The authentication options. No option takes the password itself, because command lines are visible to other users of
 * the machine and are saved in shell history.
 */
public final class CredentialOptions {

    /** The environment variable that holds the password. */
    private static final String PASSWORD = "MQ_PASSWORD";

    @Option(
            names = "--user",
            paramLabel = "USER",
            scope = ScopeType.INHERIT,
            description = "The user to authenticate as. The password comes from " + PASSWORD
                    + ", --password-file or a prompt.")
    private String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Read the password for --user from this file.")
    private Path passwordFile;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Authenticate with the token in this file instead of a user and password.")
    private Path tokenFile;

    boolean isGiven() {
        return user != null || passwordFile != null || tokenFile != null;
    }

    /** Returns the credentials given by the options, or empty if there are none. */
    Optional<Credentials> credentials(Shell shell) {
        if (tokenFile != null && user != null) {
            throw ExitException.usageError("specify --user or --token-file, not both");
        }
        if (passwordFile != null && user == null) {
            throw ExitException.usageError("--password-file requires --user");
        }
        if (tokenFile != null) {
            return Optional.of(new Credentials.Fixed(Optional.empty(), token()));
        }
        if (user != null && (user.isEmpty() || user.contains(":"))) {
            throw ExitException.usageError(
                    "--user must not be empty or contain a colon; pass the password in " + PASSWORD);
        }
        return Optional.ofNullable(user).map(name -> new Credentials.Fixed(Optional.of(name), password(shell)));
    }

    private String token() {
        String token = readSecret("--token-file", tokenFile).strip();
        if (!token.matches("[!-~]+")) {
            throw ExitException.usageError(
                    "--token-file %s has no token; expected a single token without whitespace".formatted(tokenFile));
        }
        return token;
    }

    private String password(Shell shell) {
        if (passwordFile != null) {
            return readSecret("--password-file", passwordFile);
        }
        return shell.variable(PASSWORD)
                .or(() -> shell.askSecret("Password for " + user))
                .orElseThrow(() -> ExitException.usageError(
                        "no password for user %s; set %s or use --password-file".formatted(user, PASSWORD)));
    }

    /** Reads a secret from a file, without the byte order mark and the final line breaks that editors add. */
    public static String readSecret(String option, Path file) {
        try {
            return Files.readString(file).replaceAll("\\A\\x{FEFF}|\\v+\\z", "");
        } catch (IOException e) {
            throw ExitException.unreadable(option, file, e);
        }
    }
}
