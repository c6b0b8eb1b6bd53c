package io.mq.web.representation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.TaggedSetting;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.TopicSetting;
import io.mq.web.representation.GroupJson.GroupConfig;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.junit.jupiter.api.Test;

/** Lists the settings that REST and the console lack. The test of this name in mq-cli covers the other clients. */
class SettingCoverageTest {

    @Test
    void restLacksNoSetting() {
        assertThat(TopicJson.TopicSettings.class.getRecordComponents())
                .extracting(RecordComponent::getName)
                .containsAll(TopicSetting.all().stream().map(TopicSetting::name).toList());
        for (GroupSetting<?> setting : GroupSetting.all()) {
            GroupSettings sample = GroupChange.sample(setting);

            assertThat(GroupSettings.DEFAULTS.with(
                            GroupConfig.of(sample, Optional.empty()).toChange()))
                    .isEqualTo(sample);
        }
    }

    @Test
    void consoleLacksOnlyKafkasTopicSettings() throws IOException {
        assertThat(withoutEntry("topics", TopicSetting.all())).containsExactly("kafkaConfig");
    }

    @Test
    void consoleHasAnEntryOrAnOpenApiDescriptionForEachGroupSetting() throws IOException, NoSuchMethodException {
        for (String name : withoutEntry("groups", GroupSetting.all())) {
            assertThat(GroupConfig.class.getMethod(name).getAnnotation(Schema.class))
                    .as("@Schema of GroupConfig.%s", name)
                    .isNotNull()
                    .matches(schema -> !schema.description().isEmpty(), "has a description");
        }
    }

    private static List<String> withoutEntry(String page, List<? extends TaggedSetting<?>> settings)
            throws IOException {
        String source = Files.readString(Path.of("src/main/webapp/console/pages", page, "settings.js"));
        return settings.stream()
                .map(TaggedSetting::name)
                .filter(name -> !source.contains("name: '" + name + "'"))
                .toList();
    }
}
