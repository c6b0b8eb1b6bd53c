package io.mq.bench.server;

import io.mq.testkit.process.Login;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The TLS and authentication options for connecting to an already running server. */
final class LoginOptions {

    private static final String CA = "--ca";
    private static final String USER = "--user";
    private static final String PASSWORD_FILE = "--password-file";
    private static final String TOKEN_FILE = "--token-file";

    @Option(names = CA, paramLabel = "FILE", description = "Use TLS, and trust the CA certificates in this PEM file.")
    private Path authorities;

    @Option(names = USER, paramLabel = "NAME", description = "The user to authenticate as. Requires TLS.")
    private String user;

    @Option(names = PASSWORD_FILE, paramLabel = "FILE", description = "A file with the password of " + USER + ".")
    private Path passwordFile;

    @Option(
            names = TOKEN_FILE,
            paramLabel = "FILE",
            description = "Authenticate with the token in this file instead of a user and password.")
    private Path tokenFile;

    /** @throws IOException if the combination of options is invalid */
    Login login() throws IOException {
        if ((user == null) != (passwordFile == null) || (user != null && tokenFile != null)) {
            throw new IOException("specify either %s and %s, or %s".formatted(USER, PASSWORD_FILE, TOKEN_FILE));
        }
        Path secret = user == null ? tokenFile : passwordFile;
        if (secret != null && authorities == null) {
            throw new IOException("%s is missing: passwords and tokens are sent only over TLS".formatted(CA));
        }
        return new Login(Optional.ofNullable(authorities), Optional.ofNullable(user), Optional.ofNullable(secret));
    }
}
