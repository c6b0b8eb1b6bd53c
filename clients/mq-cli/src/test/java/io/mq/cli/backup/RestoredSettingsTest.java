package io.mq.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.message.PartitionAndOffset;
import io.mq.cli.shell.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoredSettingsTest {

    private static final Json TOPIC = json("'name':'t','partitions':[{'partition':0,'endOffset':2,'bytes':500}]");

    private final RestoredOffsets offsets = new RestoredOffsets();
    private final List<String> notes = new ArrayList<>();

    private static Json json(String members) {
        return Json.parse("{" + (members == null ? "" : members.replace('\'', '"')) + "}")
                .orElseThrow();
    }

    @Test
    void kafkaSettingsAreRestored() {
        Json saved = json("'kafkaConfig':{'compression.type':'gzip'}");

        assertThat(new RestoredSettings(saved, Json.empty(), notes::add)
                        .afterRestoring(TOPIC, Duration.ZERO, new SavedGroups(List.of(), offsets)))
                .isEqualTo(saved);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            # saved              | node's default        | while restoring       | afterwards
                                 | 'retention':'forever' |                       |
                                 | 'retentionBytes':0    |                       |
            'messageBytesMax':9  | 'messageBytesMax':8   |                       |
            'retentionBytes':900 | 'retentionBytes':100  | 'retentionBytes':0    | 'retentionBytes':900
            'retentionBytes':100 |                       |                       | 'retentionBytes':500
                                 | 'retentionBytes':100  | 'retentionBytes':0    | 'retentionBytes':500
            'retention':'7d'     | 'retention':'1s'      | 'retention':'forever' | 'retention':'7d'
                                 | 'retention':'7d'      | 'retention':'forever' | 'retention':'7d'
                                 | 'retention':'1h'      | 'retention':'forever' | 'retention':'forever'
            """)
    void retentionDeletesNothingDuringOrAfterTheRestore(String saved, String defaults, String during, String after) {
        RestoredSettings settings = new RestoredSettings(json(saved), json(defaults), notes::add);

        assertThat(settings.whileRestoring()).isEqualTo(json(during));
        assertThat(settings.afterRestoring(TOPIC, Duration.ofHours(2), new SavedGroups(List.of(), offsets)))
                .isEqualTo(json(after));
        assertThat(notes.isEmpty()).isEqualTo(json(saved).equals(json(after)));
    }

    @ParameterizedTest
    @CsvSource({"false,, false", "true,, true", "false, 7, true", "false, 8, false", "true, 8, false"})
    void deleteSettledIsAppliedOnlyIfItKeepsEveryMessage(boolean keepsUnsettled, Long offset, String isApplied) {
        SavedGroups groups = new SavedGroups(
                offset == null ? List.of() : List.of(json("'partitions':[{'offset':" + offset + "}]")), offsets);
        offsets.count(new PartitionAndOffset(0, 7));
        Json saved = Json.of("deleteSettled", true).with("keepUnsettled", keepsUnsettled);

        Json config =
                new RestoredSettings(saved, Json.empty(), notes::add).afterRestoring(TOPIC, Duration.ZERO, groups);

        assertThat(config.text("deleteSettled")).isEqualTo(isApplied);
    }

    @Test
    void filteredLogGroupDoesNotProtectRestoredMessages() {
        SavedGroups groups = new SavedGroups(
                List.of(json("'settings':{'ackMode':'LOG','filter':'a = 1'},'partitions':[{'offset':0}]")), offsets);
        RestoredSettings settings = new RestoredSettings(json("'deleteSettled':true"), Json.empty(), notes::add);

        assertThat(settings.afterRestoring(TOPIC, Duration.ZERO, groups)).isEqualTo(json("'deleteSettled':false"));
    }
}
