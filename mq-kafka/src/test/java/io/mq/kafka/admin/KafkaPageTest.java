package io.mq.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.kafka.TestKafka;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compares the manual's lists of requests and topic settings with the code. */
class KafkaPageTest {

    private static final Path PAGE = Path.of("../docs/reference/kafka.md");

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with();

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
    void everyRequestIsListedWithItsVersions() throws IOException {
        ApiVersionsResponseData served = kafka.connect().call(new ApiVersionsRequestData(), 0);
        String rows = served.apiKeys().stream()
                .map(api -> {
                    ApiKeys key = ApiKeys.forId(api.apiKey());
                    int oldest = Math.max(api.minVersion(), key.oldestVersion());
                    String versions = oldest == api.maxVersion() ? "" + oldest : oldest + " to " + api.maxVersion();
                    return "| %s | %s |\n".formatted(key.name, versions);
                })
                .sorted()
                .collect(Collectors.joining());

        assertThat(Files.readString(PAGE).split("\\| Versions \\|\n.*\n")[1].split("\n\n")[0])
                .isEqualTo(rows.strip());
    }

    @Test
    void everySettingIsListedAccordingToItsEffect() throws IOException {
        List<String> all = ConfigDefinitions.NAMES;

        assertThat(settingsIn("Settings without effect"))
                .containsExactlyInAnyOrderElementsOf(
                        all.stream().filter(TopicConfigs::isWithoutEffect).toList());
        assertThat(settingsIn("Settings with effect"))
                .containsExactlyInAnyOrderElementsOf(all.stream()
                        .filter(name -> !TopicConfigs.isWithoutEffect(name))
                        .toList());
    }
}
