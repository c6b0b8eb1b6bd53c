package io.mq.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.dist.Shell.Job;
import io.mq.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the unpacked distribution archive, and the contents of the other packages. */
class ArchiveIT {
    @TempDir
    private static Path home;

    private static Shell shell;
    private static Path unpacked;
    private static Job node;

    @BeforeAll
    static void unpackAndStart() throws IOException {
        shell = new Shell(home);
        unpacked = home.resolve("my programs/mq-" + Shell.VERSION);
        int port = Ports.freeInARow(2);
        shell.export("UNPACKED", unpacked);
        shell.export("GRPC", "127.0.0.1:" + port);
        shell.export("MQ_SERVER", "http://127.0.0.1:" + (port + 1));
        shell.run("""
                mkdir 'my programs'
                tar -xzf "$DIST/mq-$VERSION.tar.gz" -C 'my programs'
                ln -s "../my programs/mq-$VERSION/bin/mq" bin/mq
                echo "mq.http-addr = ${MQ_SERVER#http://}" >>"$UNPACKED/server-config/mq.properties"
                echo $QUICK_COMPILER >>"$UNPACKED/server-config/jvm.options"
                """);
        node = shell.start("exec mq server --addr $GRPC");
        node.awaitReady();
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void publishesAndConsumesUtf8WithoutALocale() throws IOException {
        shell.run("mq topic create orders; mq publish orders 'Grüße *'; echo second | mq publish orders");

        assertThat(shell.run("mq consume orders --from earliest --count 2")).isEqualTo("Grüße *\nsecond\n");
        assertThat(home.resolve("data/mq")).isNotEmptyDirectory();
    }

    @Test
    void archiveIncludesBenchAndChaosCommands() throws IOException {
        assertThat(shell.run("mq bench produce --server $GRPC --rate 100 --seconds 1 --warm-up 0"))
                .contains("produce");
        assertThat(shell.run("mq chaos --help")).contains("--rounds");
        assertThat(shell.runExpectingFailure("mq bench peers")).contains("in a checkout");
    }

    @Test
    void secondCommandUsesTheClassArchive() throws IOException {
        shell.run("XDG_CACHE_HOME= mq --version");
        await().atMost(Shell.TIMEOUT)
                .until(() -> shell.run("ls .cache/mq"), files -> files.matches(".*jsa\n.*attempt\n"));

        assertThat(shell.run("XDG_CACHE_HOME= _JAVA_OPTIONS=-Xlog:class+load mq --version"))
                .contains("io.mq.cli.Mq source: shared objects file");
    }

    @Test
    void clientRepositoryHasSourcesAndJavadoc() throws IOException {
        assertThat(shell.run("""
                "$JAVA_HOME/bin/jar" -xf "$DIST/mq-client-$VERSION-repository.zip"
                for jar in *-repository/io/mq/*/*/*-sources.jar *-repository/io/mq/*/*/*-javadoc.jar; do
                    "$JAVA_HOME/bin/jar" -tf "$jar"
                done
                """))
                .contains(
                        "/MqClient.java",
                        "/MqClient.html",
                        "/EmbeddedBroker.html",
                        "/Compression.java",
                        "/Compression.html",
                        "/PublishRequest.java");
    }

    @Test
    void manualLinksOnlyToFilesInTheArchive() throws IOException {
        Manual.assertLinksResolve(unpacked);
    }

    @Test
    void everyLibraryHasItsLicense() throws IOException {
        Path licenses = unpacked.resolve("licenses");
        List<String[]> rows = Files.readAllLines(licenses.resolve("README.md")).stream()
                .filter(line -> line.matches("\\| .*`.*"))
                .map(line -> line.split(" *\\| *"))
                .toList();
        String listed = rows.stream()
                .flatMap(row -> Pattern.compile("`(.+?)`").matcher(row[2]).results())
                .map(name -> name.group(1).replace("*", ".*"))
                .collect(Collectors.joining("|"));

        assertThat(shippedJars().lines())
                .contains("lib/derby.jar")
                .allMatch(
                        jar -> jar.matches("(lib/)?(mq-.*|%s)(-\\d.*)?\\.jar".formatted(listed)),
                        "listed in packaging/mq-dist/src/licenses/README.md");
        assertThat(rows)
                .allSatisfy(row -> assertThat(licenses.resolve(row[3] + ".txt")).isNotEmptyFile());
        assertThat(licenses.resolve("payara/3RD-PARTY-LICENSE.txt")).isNotEmptyFile();
    }

    @Test
    void sbomHasEveryJarAndTheLibrariesInsideOthers() throws IOException {
        List<String> purls = shell.run("grep purl \"$DIST/mq-$VERSION.cdx.json\" | cut -d '\"' -f 4")
                .lines()
                .toList();

        assertThat(purls).allMatch(purl -> purl.matches("pkg:(maven/.+/.+@.+|npm/.+@.+|generic/.+)"));
        for (String jar : shippedJars().lines().toList()) {
            String name = jar.replaceAll("^lib/|(-\\d.*|-linux-.*)?\\.jar$", "");
            assertThat(purls)
                    .as(jar)
                    .anyMatch(purl -> purl.startsWith("pkg:maven/") && purl.contains("/" + name + "@"));
        }
        assertThat(String.join(" ", purls))
                .contains("/payara-micro@", "/grizzly-framework@", "/jersey-server@", "pkg:npm/preact@")
                .as("the libraries that Ratis shades")
                .contains("/netty-codec-http2@4.1.", "/protobuf-java@3.");
    }

    private static String shippedJars() throws IOException {
        return shell.run("""
                "$JAVA_HOME/bin/jar" -xf "$UNPACKED/mq-server.jar" mq/mq.ear
                { "$JAVA_HOME/bin/jar" -tf mq/mq.ear; ls "$UNPACKED/lib"; } | grep '[.]jar$'
                "$JAVA_HOME/bin/jar" -tf "$UNPACKED/mq-embedded.jar" | grep -o 'lib/.*jar$'
                """);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void checksumsMatchThePackages() throws IOException {
        assertThat(shell.run("cd \"$DIST\"; sha256sum -c SHA256SUMS"))
                .contains(".tar.gz: OK", ".zip: OK", ".ear: OK", ".war: OK", ".rar: OK", "-all.jar: OK")
                .contains(".whl: OK", ".tgz: OK", ".cdx.json: OK");
    }
}
