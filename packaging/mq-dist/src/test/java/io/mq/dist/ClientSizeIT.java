package io.mq.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Bounds what the Java client adds to an application. The figures are in docs/how-to/install.md. */
class ClientSizeIT {

    @Test
    void clientHasFewAndSmallJars() throws IOException {
        Path target = Path.of("../../clients/mq-client/target");
        String classPath = target.resolve("mq-client-" + Shell.VERSION + ".jar")
                + File.pathSeparator
                + Files.readString(target.resolve("runtime-classpath.txt"));
        List<File> jars =
                Stream.of(classPath.split(File.pathSeparator)).map(File::new).toList();

        assertThat(jars).allMatch(File::isFile).hasSizeLessThanOrEqualTo(10);
        assertThat(jars.stream().mapToLong(File::length).sum()).isLessThan(22_000_000);
    }
}
