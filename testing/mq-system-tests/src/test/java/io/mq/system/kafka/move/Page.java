package io.mq.system.kafka.move;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.google.common.collect.MoreCollectors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs the code blocks of "Move from Kafka" in a directory, with the real tools and an administrator's credentials. */
record Page(Path directory) {

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    /** A tool's second argument is an address, which also names the file with its client settings. */
    private static final String TOOLS = """
            set -eu -o pipefail
            java=("$JAVA_HOME/bin/java" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dfile.encoding=UTF-8)
            export CLASSPATH="$ROOT/testing/kafka-applications/mirrormaker/target/dependency/*"
            tool() { "${java[@]}" "org.apache.kafka.tools.$1" --command-config "$3.properties" "${@:2}"; }
            kafka-consumer-groups.sh() { tool consumer.group.ConsumerGroupCommand "$@" --timeout 300000; }
            kafka-get-offsets.sh() { tool GetOffsetShell "$@"; }
            kafka-groups.sh() { tool GroupsCommand "$@"; }
            kafka-transactions.sh() { tool TransactionsCommand "$@"; }
            connect-mirror-maker.sh() { exec "${java[@]}" org.apache.kafka.connect.mirror.MirrorMaker "$@"; }
            kcat() { command kcat -F "$2.kcat" -m 60 "$@"; }
            mq() {
                "${java[@]}" -jar "$ROOT/clients/mq-cli/target/mq-cli.jar" "$@" \\
                    --server "$(cat mq.url)" --ca ca.pem --user admin --password-file admin.password
            }
            """;

    /** Returns the only code block that contains the text. */
    static String block(String text) throws IOException {
        return Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(Files.readString(ROOT.resolve("docs/how-to/move-from-kafka.md")))
                .results()
                .map(match -> match.group(1))
                .filter(block -> block.contains(text))
                .collect(MoreCollectors.onlyElement());
    }

    static String shipped(String name) throws IOException {
        return Files.readString(ROOT.resolve("server-config/kafka").resolve(name));
    }

    Path write(String name, String... parts) throws IOException {
        return Files.writeString(directory.resolve(name), String.join("\n", parts) + "\n");
    }

    /** Lets the tools reach a site. */
    void introduce(Site site, String... kcatSettings) throws IOException {
        write(
                site.address() + ".properties",
                Joiner.on('\n').withKeyValueSeparator('=').join(site.security()));
        write(site.address() + ".kcat", kcatSettings);
    }

    /** Starts commands with the source in the place of Kafka, and the target in that of mq. */
    Process start(String name, String commands, Site source, Site target) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", TOOLS + commands)
                .directory(directory.toFile())
                .redirectOutput(directory.resolve(name + ".out").toFile())
                .redirectError(directory.resolve(name + ".err").toFile());
        shell.environment().putAll(Map.of("JAVA_HOME", System.getProperty("java.home"), "ROOT", ROOT.toString()));
        shell.environment().putAll(Map.of("KAFKA", source.address(), "MQ", target.address()));
        return shell.start();
    }

    /** Runs commands, which must succeed, and returns their output. */
    String run(String commands, Site source, Site target) throws IOException, InterruptedException {
        int status = start("command", commands, source, target).waitFor();
        assertThat(status)
                .as("%s%s", commands, Files.readString(directory.resolve("command.err")))
                .isZero();
        return Files.readString(directory.resolve("command.out"));
    }
}
