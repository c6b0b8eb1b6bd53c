package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.system.released.Promises;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Compares the current behavior with the recordings of released versions. */
public final class ReleaseCompatibility {

    /** All releases, the oldest first. */
    static final List<String> RELEASES = List.of("0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0");

    public static final String NEWEST = RELEASES.getLast();

    private ReleaseCompatibility() {}

    static Path recordOf(String release) {
        return Path.of("released", release);
    }

    /**
     * Asserts that the current behavior includes everything that was recorded for the release. {@code found} maps the
     * name of a recorded file, such as {@code rest.txt}, to the current version's behavior.
     */
    public static void assertKept(String release, Map<String, Promises> found) throws IOException {
        assertKept(release, found, heading -> true);
    }

    static void assertKept(String release, Map<String, Promises> found, Predicate<String> isChecked)
            throws IOException {
        List<String> broken = new ArrayList<>();
        for (Map.Entry<String, Promises> each : found.entrySet()) {
            Promises.read(recordOf(release).resolve(each.getKey())).only(isChecked).brokenBy(each.getValue()).stream()
                    .map(promise -> "released/%s/%s: %s".formatted(release, each.getKey(), promise))
                    .forEach(broken::add);
        }
        assertThat(broken)
                .as("incompatibilities with the released version; see CONTRIBUTING.md, Stay compatible with releases")
                .isEmpty();
    }
}
