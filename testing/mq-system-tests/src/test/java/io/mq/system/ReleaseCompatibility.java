package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.system.released.Promises;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares the current behavior with the recordings of released versions. */
final class ReleaseCompatibility {

    private ReleaseCompatibility() {}

    static Path recordOf(String release) {
        return Path.of("released", release);
    }

    /**
     * Asserts that the current behavior includes everything that was recorded for the release. {@code found} maps the
     * name of a recorded file, such as {@code rest.txt}, to the current version's behavior.
     */
    static void assertKept(String release, Map<String, Promises> found) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Map.Entry<String, Promises> each : found.entrySet()) {
            Promises.read(recordOf(release).resolve(each.getKey())).brokenBy(each.getValue()).stream()
                    .map(promise -> "released/%s/%s: %s".formatted(release, each.getKey(), promise))
                    .forEach(broken::add);
        }
        assertThat(broken)
                .as("incompatibilities with the released version; see CONTRIBUTING.md, What was released keeps working")
                .isEmpty();
    }
}
