package io.mq.core.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.BrokerException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityTest {

    private final Capacities all = new Capacities();
    private long used;
    private final Capacity limit = all.add(
            Capacity.ofSetting("mq.things-max/red", "things", "delete some"),
            () -> new Fill(used, 100),
            () -> Stream.of(Holder.user("ann", 3), Holder.user("eve", 2), Holder.user("eve", 2)));

    private void sample(long usage, int times) {
        used = usage;
        for (int i = 0; i < times; i++) {
            all.sample();
        }
    }

    @Test
    void warnsFromEightyPercentWithTheLargestUserAndTheRemedy() {
        sample(79, 1);
        assertThat(all.warnings()).isEmpty();

        sample(80, 1);
        assertThat(all.warnings())
                .containsExactly(
                        "the limit 'mq.things-max/red' is 80 % full, with 80 of 100 things (largest user: user 'eve'); delete some or raise mq.things-max");
        assertThat(all.problems()).isEmpty();

        sample(74, 1);
        assertThat(all.warnings()).isEmpty();
    }

    @Test
    void isAProblemFromARefusalUntilThereIsRoom() {
        BrokerException refusal = limit.exceededBy("another thing", 100);
        assertThat(refusal).hasMessageNotContaining("eve");
        assertThat(refusal.metadata()).containsEntry("limit", "mq.things-max");

        sample(100, 1000);
        assertThat(all.problems()).singleElement().asString().contains("refuses", "user 'eve'", "delete some");

        sample(90, 1);
        assertThat(all.problems()).isEmpty();
    }

    @Test
    void oneRequestThatWasTooLargeIsNoLastingProblem() {
        limit.countRefusal();
        sample(60, 1);
        assertThat(all.problems()).hasSize(1);

        sample(60, 60);
        assertThat(all.problems()).isEmpty();
    }

    @Test
    void toleratedBurstIsNotReported() {
        limit.tolerateBursts(Duration.ofSeconds(30));
        limit.countRefusal();
        sample(100, 30);
        assertThat(all.problems()).isEmpty();

        sample(100, 1);
        assertThat(all.problems()).hasSize(1);
    }

    @Test
    void permitsReportTheirHolders() {
        Permits permits = new Permits(all, new Capacity.Description("seats", "seats", "leave"), 1);
        permits.acquire(Holder.host("10.0.0.1:80", 1));
        assertThat(permits.tryAcquire(Holder.host("10.0.0.2:80", 1))).isFalse();
        all.sample();
        assertThat(all.problems()).singleElement().asString().contains("host 10.0.0.1)");

        permits.release(Holder.host("10.0.0.1:80", 1));
        all.sample();
        assertThat(all.problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "anonymous.fa3b-11, anonymous.*",
        "console-consumer-41, console-consumer-*",
        "node7, node*",
        "billing, billing"
    })
    void generatedNamesCountTogether(String name, String pattern) {
        assertThat(Holder.byPrefix("groups", name, 1).name()).isEqualTo("groups named '" + pattern + "'");
    }
}
