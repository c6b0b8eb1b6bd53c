package io.mq.server.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.server.deploy.Jars;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarIndexTest {

    private static final byte[] NOTHING = {};

    @TempDir
    private Path directory;

    @Test
    void fileComesFromTheFirstJarThatHasIt() throws IOException {
        URL first = jar("first.jar", Map.of("a/One.class", NOTHING));
        URL second = jar("sec ond.jar", Map.of("a/One.class", NOTHING, "a/Two.class", NOTHING, "top", NOTHING));
        JarIndex index = JarIndex.of(List.of(first, second));

        assertThat(index.find("a/One.class").orElseThrow().source().getLocation())
                .isEqualTo(first);
        assertThat(index.find("a/Two.class").orElseThrow().source().getLocation())
                .isEqualTo(second);
        assertThat(index.find("top")).isPresent();
        assertThat(index.find("a/Three.class")).isEmpty();
        assertThat(index.find("b/One.class")).isEmpty();
    }

    @Test
    void findsVersionedPackageInMultiReleaseJar() throws IOException {
        URL jar = jar(
                "versions.jar",
                Map.of(
                        "META-INF/MANIFEST.MF",
                        "Multi-Release: true\n".getBytes(UTF_8),
                        "META-INF/versions/11/a/New.class",
                        NOTHING));

        assertThat(JarIndex.of(List.of(jar)).find("a/New.class")).isPresent();
    }

    private URL jar(String name, Map<String, byte[]> files) throws IOException {
        return Files.write(directory.resolve(name), Jars.of(files)).toUri().toURL();
    }
}
