package io.mq.system;

import static io.mq.system.ReleaseCompatibility.assertKept;

import io.mq.system.released.ReleaseInspector;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Compares the reference pages with those of the released versions. Other tests compare the pages with the code. */
class ReleasedPagesTest {

    @ParameterizedTest
    @FieldSource("io.mq.system.ReleaseCompatibility#RELEASES")
    void releasedSettingsAndErrorReasonsAreUnchanged(String release) throws IOException {
        assertKept(release, ReleaseInspector.pages(Path.of("../../docs")));
    }
}
