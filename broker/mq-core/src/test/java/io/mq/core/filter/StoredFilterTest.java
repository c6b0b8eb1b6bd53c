package io.mq.core.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.broker.BrokerFixture;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.state.group.GroupRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoredFilterTest {

    private static final String AMBIGUOUS = "price-discount > 3";

    private final BrokerFixture fixture = new BrokerFixture(Path.of("/mq"), new SimulatedDisk());

    private String declare(String group, String filter) {
        GroupSettings.Change change = GroupSettings.Change.NONE.with(GroupSetting.FILTER, filter);
        return fixture.broker()
                .groups()
                .configurer()
                .alter(group, change, List.of("t"))
                .join()
                .filter();
    }

    @Test
    void ambiguousFilterIsRefusedUnlessTheGroupAlreadyHasIt() throws IOException {
        try (fixture) {
            fixture.start();
            fixture.create("t", 1);
            declare("old", "a = 1");
            fixture.restartWith(image -> {
                Map<String, GroupSettings> rows = new HashMap<>(image.rows(GroupRecords.SETTINGS));
                rows.replaceAll((name, old) -> old.withFilter(AMBIGUOUS));
                return image.with(GroupRecords.SETTINGS, rows);
            });

            assertThat(declare("old", AMBIGUOUS)).isEqualTo(AMBIGUOUS);
            assertThatThrownBy(() -> declare("old", "zip = 01234")).hasMessageContaining("write '01234'");
            assertThatThrownBy(() -> declare("new", AMBIGUOUS)).hasMessageContaining("as a subtraction");
            assertThat(fixture.broker().knowsGroup("new")).isFalse();
        }
    }
}
