package io.mq.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the manual's lists of topic settings with the code. */
class KafkaPageTest {

    private static final Path PAGE = Path.of("../docs/reference/kafka.md");

    /** Returns the settings in the first column of the table in a section. */
    private static List<String> settingsIn(String heading) throws IOException {
        String section =
                Files.readString(PAGE).split("### " + heading + "\n")[1].split("\n#")[0];
        return section.lines()
                .filter(line -> line.startsWith("|"))
                .flatMap(row -> Pattern.compile("`([a-z0-9.]+)`")
                        .matcher(row.split("\\|")[1])
                        .results())
                .map(name -> name.group(1))
                .toList();
    }

    @Test
    void everySettingIsListedAccordingToItsEffect() throws IOException {
        List<String> all = TopicConfigs.names();

        assertThat(settingsIn("Settings without effect"))
                .containsExactlyInAnyOrderElementsOf(
                        all.stream().filter(TopicConfigs::isWithoutEffect).toList());
        assertThat(settingsIn("Settings with effect"))
                .containsExactlyInAnyOrderElementsOf(all.stream()
                        .filter(name -> !TopicConfigs.isWithoutEffect(name))
                        .toList());
    }
}
