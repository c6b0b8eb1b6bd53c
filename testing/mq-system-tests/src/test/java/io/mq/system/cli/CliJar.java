package io.mq.system.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the CLI's jar as the launcher does, with the class archive that halves the time of a command. */
public final class CliJar {

    static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    private static final Path JAR =
            Path.of("../../clients/mq-cli/target/mq-cli.jar").toAbsolutePath().normalize();

    /** An archive fits only one JVM and one build of the jar. It appears atomically, so test JVMs can share it. */
    private static final Path ARCHIVE =
            Path.of("target", "cli-archive", Runtime.version() + ".jsa").toAbsolutePath();

    private CliJar() {}

    /** Returns a shell command that forwards the script's arguments, and the JVM options in {@code $JVM}. */
    public static String command() throws IOException {
        if (ARCHIVE.toFile().lastModified() < JAR.toFile().lastModified()) {
            Process process = new ProcessBuilder(
                            JAVA.toString(), "-cp", JAR.toString(), "io.mq.cli.ClassArchive", ARCHIVE.toString())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue()).as(output).isZero();
        }
        return "'%s' -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xlog:disable -XX:SharedArchiveFile='%s' $JVM -jar '%s' \"$@\""
                .formatted(JAVA, ARCHIVE, JAR);
    }

    /** Returns the command line of a test's program that uses the Java client. The class archive speeds up its start. */
    public static List<String> mainClass(Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                JAVA.toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xlog:disable",
                "-XX:SharedArchiveFile=" + ARCHIVE,
                "-cp",
                JAR + File.pathSeparator + Path.of("target", "test-classes").toAbsolutePath(),
                main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }
}
