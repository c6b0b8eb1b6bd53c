package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.system.released.Promises;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What is recorded of the released versions, beside what there is. */
final class KeptPromises {

    private KeptPromises() {}

    static Path recordOf(String release) {
        return Path.of("released", release);
    }

    /** @param found by the names of the files that it must not fall short of */
    static void assertKept(String release, Map<String, Promises> found) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Map.Entry<String, Promises> each : found.entrySet()) {
            Promises.read(recordOf(release).resolve(each.getKey())).brokenBy(each.getValue()).stream()
                    .map(promise -> "released/%s/%s: %s".formatted(release, each.getKey(), promise))
                    .forEach(broken::add);
        }
        assertThat(broken)
                .as(
                        "what the released version has promised and is no more; see CONTRIBUTING.md, What was released keeps working")
                .isEmpty();
    }
}
