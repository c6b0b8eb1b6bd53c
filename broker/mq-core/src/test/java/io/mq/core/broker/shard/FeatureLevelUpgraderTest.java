package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.KnownLeadership;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FeatureLevelUpgraderTest {

    @Test
    void nodeThatHoldsUpTheUpgradeForADayIsReported() throws IOException {
        try (ShardDataFixture catalog = ShardDataFixture.ofShard(0)) {
            AtomicLong nanos = new AtomicLong();
            AtomicBoolean isSupported = new AtomicBoolean();
            Shards shards = new Shards(List.of(new Shard(0, catalog.data(), new KnownLeadership())), true, nanos::get);
            shards.catalog().state().level().clear();
            FeatureLevelUpgrader upgrader =
                    new FeatureLevelUpgrader(shards, level -> isSupported.get(), Duration.ofDays(7), nanos::get);

            upgrader.step();
            assertThat(shards.tasks().problems()).isEmpty();
            nanos.set(Duration.ofDays(1).toNanos());
            upgrader.step();
            assertThat(shards.tasks().problems()).singleElement().asString().contains("runs an older version");

            isSupported.set(true);
            upgrader.step();
            assertThat(shards.tasks().problems()).isEmpty();
        }
    }
}
