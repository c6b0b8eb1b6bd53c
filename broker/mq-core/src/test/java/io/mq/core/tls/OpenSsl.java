package io.mq.core.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Creates keys and certificates in a directory with openssl, as users do. */
public record OpenSsl(Path directory) {

    /** Skips the test if openssl is not installed. */
    public static OpenSsl in(Path directory) throws IOException, InterruptedException {
        boolean isThere = Stream.of(System.getenv("PATH").split(":"))
                .anyMatch(path -> Files.isExecutable(Path.of(path, "openssl")));
        assumeTrue(isThere, "openssl is not installed");
        return new OpenSsl(Files.createDirectories(directory));
    }

    public Path file(String name) {
        return directory.resolve(name);
    }

    /** @param arguments separated by spaces */
    public void run(String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(List.of(arguments.split(" ")));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** Creates {@code NAME.key} and the self-signed {@code NAME.pem}. */
    public void authority(String name) throws IOException, InterruptedException {
        run(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=%1$s -keyout %1$s.key -out %1$s.pem -addext keyUsage=keyCertSign"
                        .formatted(name));
    }

    /**
     * Creates {@code NAME.key} and {@code NAME.pem}.
     *
     * @param key such as {@code ec -pkeyopt ec_paramgen_curve:P-256}
     * @param extensions lines in openssl's configuration syntax
     */
    public void certificate(String name, String authority, String key, String... extensions)
            throws IOException, InterruptedException {
        Files.write(file(name + ".ext"), List.of(extensions));
        run("req -newkey %2$s -nodes -subj /CN=%1$s -keyout %1$s.key -out %1$s.csr".formatted(name, key));
        run(
                "x509 -req -in %1$s.csr -CA %2$s.pem -CAkey %2$s.key -CAcreateserial -days 2 -out %1$s.pem -extfile %1$s.ext"
                        .formatted(name, authority));
    }

    /** Concatenates files. */
    public Path join(String name, String... parts) throws IOException {
        StringBuilder all = new StringBuilder();
        for (String part : parts) {
            all.append(Files.readString(file(part)));
        }
        return Files.writeString(file(name), all);
    }
}
