package io.mq.testkit.process;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Secures a server's data directory with {@code mq secure}, as a user would. */
public final class SecuredDirectory {

    /** Options for the keytool processes, which otherwise spend most of their time on hashing the keystores' password. */
    private static final String QUICK_KEYSTORES = "-Dkeystore.pkcs12.keyPbeIterationCount=1"
            + " -Dkeystore.pkcs12.certPbeIterationCount=1 -Dkeystore.pkcs12.macIterationCount=1";

    private SecuredDirectory() {}

    /**
     * Runs {@code mq secure}.
     *
     * @param more additional options for the command
     * @return the administrator's login, or an anonymous login if no administrator was created
     */
    public static Login secure(ServerOptions server, String... more) throws IOException {
        Files.createDirectories(server.directory());
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                server.jar().toString(),
                "secure",
                "--data-dir",
                server.dataDirectory().toString(),
                "--json"));
        command.addAll(List.of(more));
        Path errors = server.directory().resolve("secure.err");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
        builder.environment().merge("JAVA_TOOL_OPTIONS", QUICK_KEYSTORES, (set, added) -> set + " " + added);
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("`mq secure` failed:%n%s".formatted(Files.readString(errors)));
        }
        JsonObject made = JsonParser.parseString(printed).getAsJsonObject();
        // Copy the CA certificate out of the data directory, because an injected fault may delete that directory.
        Path ca = server.directory().resolve("ca.pem");
        Files.copy(Path.of(made.get("ca").getAsString()), ca, StandardCopyOption.REPLACE_EXISTING);
        Optional<Path> authorities = Optional.of(ca);
        if (made.get("user").isJsonNull()) {
            return new Login(authorities, Optional.empty(), Optional.empty());
        }
        Path password = server.directory().resolve("password");
        Files.writeString(password, made.get("password").getAsString());
        return new Login(authorities, Optional.of(made.get("user").getAsString()), Optional.of(password));
    }
}
