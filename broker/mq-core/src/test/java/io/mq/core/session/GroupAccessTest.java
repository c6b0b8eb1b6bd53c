package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.access.FilterScope;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.error.Reason;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a user with permissions only on a group can neither learn about nor discard the messages in the group's
 * topics.
 */
class GroupAccessTest extends SessionFixture {

    private Session operator;

    /** This user has all group permissions, and may consume "news". */
    private Session kim;

    @BeforeEach
    void signIn() {
        operator = user("op", "operator");
        kim = user("kim");
        allow("kim", "all group:*");
        allow("kim", "consume topic:news");
    }

    private static GroupSettings alter(
            Session session, String group, String filter, Integer maxAttempts, String... topics) {
        GroupSettings.Change change =
                new GroupChange().filter(filter).maxAttempts(maxAttempts).build();
        return session.queues().alterGroup(group, change, List.of(topics)).join();
    }

    private static void seek(Session session, String topic) {
        session.groups()
                .seek(new SeekRequest("w", topic, OptionalInt.empty(), StartPosition.EARLIEST, false))
                .join();
    }

    @Test
    void filterNeedsConsumeOnEachTopicOfTheGroup() {
        alter(admin, "w", "salary > 0", 3);
        seek(admin, "news");
        assertThat(alter(kim, "w", "salary > 1", null).filter()).isEqualTo("salary > 1");
        alter(admin, "w", "salary > 0", null);
        seek(operator, "payroll");

        for (String filter : new String[] {"FALSE", ""}) {
            assertRefused(Reason.PERMISSION_DENIED, () -> alter(operator, "w", filter, null));
            assertThat(assertRefused(Reason.PERMISSION_DENIED, () -> alter(kim, "w", filter, null)))
                    .hasMessageNotContaining("payroll");
        }
        assertThat(alter(operator, "w", "salary > 0", 5).retries().maxAttempts())
                .isEqualTo(5);
    }

    @Test
    void filterOnNewGroupNeedsConsumeOnSomeTopic() {
        assertRefused(Reason.PERMISSION_DENIED, () -> alter(operator, "w", "salary > 0", 3));
        assertThat(admin.groups().names()).isEmpty();
    }

    @Test
    void groupCannotStartOnTopicForbiddenToFilterAuthor() throws IOException {
        alter(kim, "w", "FALSE", 3);
        alter(kim, "log", "FALSE", null);
        fixture.publish("payroll", "pay");
        fixture.restart();
        openSessions();

        seek(admin, "news");
        assertRefused(Reason.PERMISSION_DENIED, () -> seek(admin, "payroll"));
        assertRefused(Reason.PERMISSION_DENIED, () -> receive(admin, "payroll", Duration.ZERO));
        assertRefused(Reason.PERMISSION_DENIED, () -> admin.groups().commit("log", "payroll", 0, 0, ""));
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> admin.reader()
                        .subscribe(
                                new SubscribeRequest(
                                        "payroll", "log", "", "test", OptionalInt.empty(), StartPosition.EARLIEST),
                                RecordingSubscriber.unlimited()));

        alter(admin, "w", "TRUE", null);
        assertThat(receive(admin, "payroll", Duration.ofSeconds(30))).hasSize(1);
    }

    @Test
    void addingTopicNeedsTopicPermissionAndMatchingFilterScope() {
        assertRefused(Reason.PERMISSION_DENIED, () -> alter(kim, "w", null, 3, "news", "payroll"));
        assertThat(admin.groups().names()).isEmpty();

        alter(kim, "w", "FALSE", 3, "news");

        assertRefused(Reason.PERMISSION_DENIED, () -> alter(admin, "w", null, null, "payroll"));
        assertThat(admin.groups().describe("w").topics()).containsExactly("news");
    }

    @Test
    void resendingFilterDoesNotWidenItsScope() {
        Session lee = user("lee");
        allow("lee", "consume topic:payroll");
        assertRefused(Reason.PERMISSION_DENIED, () -> alter(lee, "w", null, 3, "payroll"));
        allow("lee", "consume group:w");
        alter(kim, "w", "FALSE", 3, "news");

        assertRefused(Reason.PERMISSION_DENIED, () -> alter(lee, "w", "FALSE", 3, "payroll"));
    }

    @Test
    void operatorCreatesAGroupWithItsTopics() {
        alter(operator, "w", null, 3, "payroll");

        assertThat(admin.groups().describe("w").topics()).containsExactly("payroll");
    }

    @Test
    void resendingFilterDoesNotNarrowItsScope() {
        alter(admin, "w", "TRUE", 3);
        alter(kim, "w", "TRUE", 3);

        assertThat(receive(admin, "payroll", Duration.ZERO)).isEmpty();
    }

    @Test
    void scopeOfADeletedGroupIsRemoved() {
        alter(kim, "deleted", "TRUE", 3);
        alter(kim, "kept", "TRUE", 3);
        kim.groups().delete("deleted").join();
        now = now.plus(Duration.ofHours(1));

        alter(kim, "new", "TRUE", 3);

        assertThat(fixture.broker().accessEntries().policy().filterScopes())
                .extracting(FilterScope::group)
                .containsExactlyInAnyOrder("kept", "new");
    }

    @Test
    void groupWithAHiddenTopicIsNeitherChangedNorDeleted() {
        alter(admin, "w", null, 3);
        seek(admin, "payroll");

        assertRefused(Reason.PERMISSION_DENIED, () -> alter(kim, "w", null, 1));
        assertRefused(Reason.PERMISSION_DENIED, () -> kim.groups().delete("w").join());
        assertThat(alter(kim, "w", null, 3).retries().maxAttempts()).isEqualTo(3);
        assertThat(operator.groups().delete("w").join()).isTrue();
    }
}
