package io.mq.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.mq.core.command.CommandSamples;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.group.GroupSettings;
import org.junit.jupiter.api.Test;

class GroupMessagesTest {

    @Test
    void everySettingSurvivesARoundTrip() {
        for (GroupSetting<?> setting : GroupSetting.all()) {
            GroupSettings sample = GroupChange.sample(setting);

            assertThat(GroupSettings.DEFAULTS.with(GroupMessages.change(GroupMessages.toProto(sample))))
                    .isEqualTo(sample);
        }
    }

    @Test
    void everyFieldIsASettingThatCanBeOmitted() {
        assertThat(io.mq.proto.GroupSettings.getDescriptor().getFields())
                .allMatch(field -> field.hasPresence() || field.getType() == FieldDescriptor.Type.ENUM)
                .map(FieldDescriptor::getName)
                .hasSameElementsAs(
                        GroupSetting.all().stream().map(GroupSetting::fieldName).toList());
        assertThat(CommandSamples.GROUP_SETTINGS.with(
                        GroupMessages.change(io.mq.proto.GroupSettings.getDefaultInstance())))
                .isEqualTo(CommandSamples.GROUP_SETTINGS);
    }

    @Test
    void responseHasEverySetting() {
        assertThat(GroupMessages.toProto(GroupSettings.DEFAULTS).getAllFields()).hasSameSizeAs(GroupSetting.all());
    }

    @Test
    void unknownConstantIsRejected() {
        var request = io.mq.proto.GroupSettings.newBuilder()
                .setAfterLastAttemptValue(9)
                .build();

        assertThatThrownBy(() -> GroupMessages.change(request))
                .hasMessageContaining("after_last_attempt must be one of DEAD_LETTER, PARK_KEY");
    }
}
