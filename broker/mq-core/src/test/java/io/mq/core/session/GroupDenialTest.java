package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.access.Permission;
import io.mq.core.access.Subject;
import io.mq.core.broker.connection.ClaimRequest;
import io.mq.core.error.Reason;
import io.mq.core.message.Claim;
import io.mq.core.message.group.DeliveryLimits;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that deny rules protect a group's settings, also against deleting the group and creating it again. */
class GroupDenialTest extends SessionFixture {

    private Session kim;
    private GroupSettings limited;

    @BeforeEach
    void limitGroup() {
        kim = user("kim");
        allow("kim", "consume group:*");
        allow("kim", "consume topic:news");
        limited = alter(admin, "w", limits(5, 2));
    }

    private static GroupChange limits(double rate, int concurrency) {
        return new GroupChange().limits(rate, concurrency);
    }

    private static GroupSettings alter(Session session, String group, GroupChange change) {
        return session.queues()
                .alterGroup(group, change.build(), List.of("news"))
                .join();
    }

    private boolean explainsAsAllowed(String operation) {
        return kim.access()
                .explain(Optional.empty(), Set.of(), operation, "group:w")
                .isAllowed();
    }

    private void addRule(boolean allows, String permission) {
        admin.access()
                .addRule(allows, Subject.user("kim"), Permission.parse(permission))
                .join();
    }

    @Test
    void consumerRemovesLimitsByDefault() {
        assertThat(explainsAsAllowed("alter")).isTrue();
        assertThat(alter(kim, "w", limits(0, 0)).limits()).isEqualTo(DeliveryLimits.NONE);
    }

    @Test
    void deniedChangeStoresNothing() throws IOException {
        addRule(false, "alter group:*");
        fixture.restart();
        openSessions();
        kim = user("kim");

        for (GroupChange change :
                List.of(limits(0, 2), limits(5, 0), limits(6, 2), limits(5, 2).filter("a = 1"))) {
            assertThat(assertRefused(Reason.PERMISSION_DENIED, () -> alter(kim, "w", change)))
                    .hasMessageContaining("repeat their current values");
        }
        assertThat(admin.groups().describe("w").settings()).isEqualTo(limited);
        assertThat(fixture.broker().accessEntries().policy().filterScopes()).isEmpty();
        assertThat(explainsAsAllowed("alter")).isFalse();
    }

    @Test
    void deniedWorkerRestatesSettingsAndCreatesGroups() {
        deny("kim", "alter group:*");
        fixture.publish("news", "job");

        assertThat(alter(kim, "w", limits(5, 2))).isEqualTo(limited);
        assertThat(alter(kim, "w", new GroupChange())).isEqualTo(limited);
        assertThat(alter(kim, "own", limits(5, 2))).isEqualTo(limited);
        assertThat(receive(kim, "news", Duration.ofSeconds(30))).hasSize(1);
    }

    @Test
    void userWhoIsDeniedSeekStillDeletesAndUnsubscribes() {
        allow("kim", "all group:*");
        deny("kim", "seek group:*");
        assertThat(explainsAsAllowed("delete")).isTrue();
        assertThat(kim.groups().delete("w").join()).isTrue();

        long connection = 7;
        kim.connections().open(connection, false).join();
        subscribe(connection, 8, "");
        kim.connections().release(connection, 8).join();
        kim.connections().unsubscribe("w").join();
        assertThat(fixture.broker().knowsGroup("w")).isFalse();
    }

    @Test
    void nonDurableSubscriptionCannotTakeOverAGroup() {
        deny("kim", "alter group:w");
        kim.connections().open(7, false).join();
        ClaimRequest request = ClaimRequest.of(7, 8, Claim.Kind.SHARED_SUBSCRIPTION, "w", "news", "", 0);

        assertRefused(
                Reason.SUBSCRIPTION_IN_USE,
                () -> kim.connections().acquire(request).join());
        kim.connections().close(7).join();
        assertThat(admin.groups().describe("w").settings()).isEqualTo(limited);
    }

    @Test
    void denyingAlterAlsoStopsEveryDeletion() {
        String denied = "alter group:w";
        allow("kim", "all group:*");
        deny("kim", denied);
        alter(kim, "other", limits(5, 2));

        assertThat(assertRefused(
                        Reason.PERMISSION_DENIED, () -> kim.groups().delete("w").join()))
                .hasMessageContaining(denied);
        assertThat(explainsAsAllowed("delete")).isFalse();

        long connection = 7;
        kim.connections().open(connection, false).join();
        subscribe(connection, 8, "");
        kim.connections().release(connection, 8).join();
        assertRefused(Reason.PERMISSION_DENIED, () -> subscribe(connection, 9, "a = 1"));
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> kim.connections().unsubscribe("w").join());

        assertThat(admin.groups().describe("w").settings()).isEqualTo(limited);
        assertThat(kim.groups().delete("other").join()).isTrue();
    }

    private void subscribe(long connection, long id, String selector) {
        kim.connections()
                .acquire(ClaimRequest.of(connection, id, Claim.Kind.DURABLE_SUBSCRIPTION, "w", "news", selector, 0))
                .join();
    }

    @Test
    void alterCannotBeGranted() {
        assertRefused(Reason.INVALID_FIELD, () -> addRule(true, "alter group:w"));
        assertRefused(
                Reason.INVALID_FIELD,
                () -> admin.tokens()
                        .create(Optional.empty(), "job", Optional.empty(), List.of(Permission.parse("alter group:w")))
                        .join());
    }
}
