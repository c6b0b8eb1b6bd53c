package io.mq.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Seeds;
import io.mq.core.command.CommandVariant;
import io.mq.core.simulation.runtime.SimulationClassLoader;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class SimulationTest {
    private static final int SEEDS = 500;

    /** Each seed has its own timeout, because a campaign can have any length. */
    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void everyMessageIsAccountedForAndEveryCommandTypeIsProduced() throws Exception {
        Campaign campaign = new Campaign(Path.of("target", "simulation"));
        for (long seed : Seeds.of(SEEDS).toArray()) {
            campaign.run(seed, !Seeds.areMany());
        }
        System.out.println(campaign.summary());

        assertThat(campaign.failures())
                .as("failed seeds; replay one with -Dmq.test.seed")
                .isEmpty();
        if (Seeds.areMany()) {
            assertThat(CommandVariant.allNames())
                    .as("command types that no operation of the simulation produces")
                    .filteredOn(name -> !campaign.commandTypes().contains(name))
                    .isEmpty();
            assertThat(campaign.pathCounts().keySet()).containsAll(LeasePaths.required());
        }
    }

    /** A new class loader gives enums and classes other identity hashes, as another JVM would. */
    @Test
    void seedsReplayExactly() throws Exception {
        ClassLoader other = new SimulationClassLoader();
        for (long seed = 1; seed <= 10; seed++) {
            assertThat(Campaign.simulate(other, seed).trace())
                    .as("seed %d", seed)
                    .isEqualTo(Campaign.simulate(Campaign.LOADER, seed).trace());
        }
    }
}
