package io.mq.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses child processes, because the JVM reads its DNS cache settings only once. */
class DnsCacheSettingsTest {

    @TempDir
    private Path directory;

    @Test
    void shortensDnsCacheTimesForJdkAndGrpc() throws IOException {
        assertThat(limits()).isEqualTo("5 1 5");
    }

    @Test
    void keepsCacheTimesSetByOperator() throws IOException {
        Path security = Files.writeString(
                directory.resolve("security"), "networkaddress.cache.ttl=60\nnetworkaddress.cache.negative.ttl=7\n");
        assertThat(limits("-Djava.security.properties=" + security, "-Dnetworkaddress.cache.ttl=8"))
                .isEqualTo("60 7 8");
        assertThat(limits("-Dsun.net.inetaddr.ttl=60")).isEqualTo("60 1 5");
    }

    private static String limits(String... options) throws IOException {
        List<String> jvmOptions = new ArrayList<>(List.of(options));
        jvmOptions.add("--add-exports=java.base/sun.net=ALL-UNNAMED");
        Process process = ChildJvm.start(Limits.class, jvmOptions);
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    static final class Limits {

        private Limits() {}

        public static void main(String[] args) throws ReflectiveOperationException {
            DnsCacheSettings.limit();
            Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
            System.out.printf(
                    "%s %s %s%n",
                    policy.getMethod("get").invoke(null),
                    policy.getMethod("getNegative").invoke(null),
                    System.getProperty("networkaddress.cache.ttl"));
        }
    }
}
