package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.command.FeatureLevels;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateImage;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {

    @Test
    void rejectsCheckpointWithUnsupportedFeatureLevel() {
        StateImage newer =
                StateImage.EMPTY.with(FeatureLevel.NUMBERS, Map.of(FeatureLevel.LEVEL, FeatureLevels.NEWEST + 1L));

        assertThatThrownBy(() -> new FeatureLevel().load(newer))
                .hasMessageContaining("feature level " + (FeatureLevels.NEWEST + 1))
                .isInstanceOfSatisfying(
                        StartupException.class,
                        e -> assertThat(e.failure()).isEqualTo(StartupFailure.NEWER_DATA_FORMAT));
    }
}
