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
public final class SignIn {

    /** The environment variable that holds the password. */
    private static final String PASSWORD = "MQ_PASSWORD";

    @Option(
            names = "--user",
            paramLabel = "USER",
            scope = ScopeType.INHERIT,
            description = "Who asks. The password is in " + PASSWORD + " or --password-file, or is asked for.")
    private String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "A file with the password of --user.")
    private Path passwordFile;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "A file with a token, instead of user and password.")
    private Path tokenFile;

    /** Returns the credentials given by the options, or empty if there are none. */
    Optional<Credentials> credentials(Shell shell) {
        if (tokenFile != null && user != null) {
            throw ExitException.wrongCall("--user and --token-file are two ways to sign in; give one");
        }
        if (passwordFile != null && user == null) {
            throw ExitException.wrongCall("--password-file is for --user, which is missing");
        }
        if (tokenFile != null) {
            return Optional.of(new Credentials(Optional.empty(), token()));
        }
        if (user != null && (user.isEmpty() || user.contains(":"))) {
            throw ExitException.wrongCall("--user is empty or has a colon; the password goes into " + PASSWORD);
        }
        return Optional.ofNullable(user).map(name -> new Credentials(Optional.of(name), password(shell)));
    }

    private String token() {
        String token = readSecret("--token-file", tokenFile).strip();
        if (!token.matches("[!-~]+")) {
            throw ExitException.wrongCall("--token-file %s has no token; expected one word".formatted(tokenFile));
        }
        return token;
    }

    private String password(Shell shell) {
        if (passwordFile != null) {
            return readSecret("--password-file", passwordFile);
        }
        return shell.variable(PASSWORD)
                .or(() -> shell.askSecret("Password of " + user))
                .orElseThrow(() -> ExitException.wrongCall(
                        "There is no password of %s; give it in %s or --password-file".formatted(user, PASSWORD)));
    }

    /** Reads a secret from a file, without the trailing newline that an editor or echo adds. */
    public static String readSecret(String option, Path file) {
        try {
            return Files.readString(file).replaceFirst("\\R\\z", "");
        } catch (IOException e) {
            throw ExitException.unreadable(option, file, e);
        }
    }
}
