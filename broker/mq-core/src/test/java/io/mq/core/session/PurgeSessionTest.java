package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.delivery.StartPosition;
import io.mq.core.error.Reason;
import io.mq.core.queue.Trims;
import io.mq.core.queue.maintenance.PurgeOptions;
import io.mq.core.queue.maintenance.Purged;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class PurgeSessionTest extends SessionFixture {

    private static Purged purgeNews(Session session, PurgeOptions options) {
        return session.purges()
                .topic("news", OptionalInt.empty(), StartPosition.LATEST, options)
                .join();
    }

    @Test
    void topicPurgeNeedsDeleteNamesNoHiddenGroupAndIsAudited() {
        fixture.publish("news", "m");
        admin.groups().commit("hidden", "news", 0, 0, "").join();
        Session kim = user("kim");
        allow("kim", "consume topic:news");
        assertRefused(Reason.PERMISSION_DENIED, () -> purgeNews(kim, Trims.DRY_RUN));
        allow("kim", "delete topic:news");

        assertThat(purgeNews(kim, Trims.DRY_RUN).groups()).isEmpty();
        assertThat(purgeNews(kim, Trims.NOW).hiddenGroups()).isOne();
        assertThat(auditEvents)
                .filteredOn(event -> event.action().equals("purge"))
                .hasSize(1);
    }

    @Test
    void groupPurgeSparesTopicsThatAreHiddenFromTheCaller() {
        for (String topic : List.of("news", "payroll")) {
            fixture.publish(topic, "m");
            receive(admin, topic, Duration.ZERO);
        }
        Session kim = user("kim");
        allow("kim", "consume topic:news");
        allow("kim", "seek group:w");

        assertRefused(Reason.PERMISSION_DENIED, () -> kim.purges().group("w", Optional.of("payroll"), Trims.NOW));
        assertThat(kim.purges().group("w", Optional.empty(), Trims.NOW).join().messages())
                .isOne();
        assertThat(admin.purges().group("w", Optional.empty(), Trims.NOW).join().messages())
                .isOne();
    }
}
