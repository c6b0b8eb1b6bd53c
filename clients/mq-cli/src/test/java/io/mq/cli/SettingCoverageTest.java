package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.client.CleanupSettings;
import io.mq.client.GroupSettings;
import io.mq.client.TopicSettings;
import io.mq.core.message.TaggedSetting;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.topic.TopicSetting;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Lists the topic and group settings that each client lacks, so that none is left out by accident. The test of this
 * name in mq-web covers REST and the console.
 */
class SettingCoverageTest extends WithRecordingNode {

    @Test
    void javaClientLacksOnlyTheListedSettings() {
        Stream<String> topic = Stream.of(TopicSettings.class, CleanupSettings.class)
                .flatMap(type -> Stream.of(type.getRecordComponents()))
                .map(RecordComponent::getName)
                .map(name -> name.equals("policy") ? "cleanupPolicy" : name);
        List<String> methods = Stream.of(GroupSettings.class.getMethods())
                .map(method -> plain(method.getName()))
                .toList();

        assertThat(lacking(TopicSetting.all(), topic)).containsExactly("destination");
        assertThat(lacking(GroupSetting.all(), methods.stream().filter(name -> methods.contains("with" + name))))
                .isEmpty();
    }

    @Test
    void commandLineLacksOnlyTheListedSettings() {
        assertThat(lacking(TopicSetting.all(), sentBy("topic alter", "", TopicSetting.all())))
                .containsExactly("kafkaConfig");
        assertThat(lacking(GroupSetting.all(), sentBy("group alter", "--queue", GroupSetting.all())))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"../python/mq_client/_options.py", "../node/src/options.ts"})
    void pythonAndNodeLackOnlyTheListedSettings(Path file) throws IOException {
        assertThat(lacking(TopicSetting.all(), declaredIn(file, "TopicSettings")))
                .containsExactlyInAnyOrder(
                        "localRetention",
                        "validateCompressed",
                        "destination",
                        "cleanupPolicy",
                        "tombstoneRetention",
                        "compactionLagMin",
                        "compactionLagMax",
                        "kafkaConfig");
        // The libraries take the kind as the option "mode", and each worker has its own prefetch limit.
        assertThat(lacking(GroupSetting.all(), declaredIn(file, "GroupSettings")))
                .containsExactlyInAnyOrder("ackMode", "prefetch");
    }

    /** Runs a command with each option that is named after a setting, and returns the JSON members that it sends. */
    private Stream<String> sentBy(String command, String otherOptions, List<? extends TaggedSetting<?>> settings) {
        CommandSpec spec = HelpPageTest.commands()
                .filter(each -> each.qualifiedName().equals("mq " + command))
                .findAny()
                .orElseThrow();
        StringBuilder line = new StringBuilder(command + " name " + otherOptions);
        for (TaggedSetting<?> setting : settings) {
            String option = "--" + setting.fieldName().replace('_', '-');
            if (spec.findOption(option) != null) {
                line.append(' ').append(option).append(setting.type() == Boolean.class ? "" : "=1");
            }
        }
        mq.run(line.toString()).ok();
        return matches("\"(\\w+)\":", requests.getLast());
    }

    /** Returns the fields of a Python class or a TypeScript interface, which ends at the first unindented line. */
    private static Stream<String> declaredIn(Path file, String type) throws IOException {
        return matches("(?s)(?:class|interface) " + type + "\\b(.*?)(?:\\n\\S|\\z)", Files.readString(file))
                .flatMap(body -> matches("(?m)^ +(\\w+)\\??:", body));
    }

    private static Stream<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
    }

    private static List<String> lacking(List<? extends TaggedSetting<?>> settings, Stream<String> offered) {
        List<String> names = offered.map(SettingCoverageTest::plain).toList();
        return settings.stream()
                .map(TaggedSetting::name)
                .filter(name -> !names.contains(plain(name)))
                .toList();
    }

    private static String plain(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
}
