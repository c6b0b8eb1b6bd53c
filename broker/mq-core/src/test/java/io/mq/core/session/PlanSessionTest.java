package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.group.SeekRequest;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.Reason;
import io.mq.core.message.CleanupPolicy;
import io.mq.core.message.GroupSetting;
import io.mq.core.message.GroupSettings.Change;
import io.mq.core.message.TopicConfig;
import io.mq.core.message.TopicSetting;
import io.mq.core.plan.Confirmation;
import io.mq.core.plan.Effect;
import io.mq.core.plan.Plan;
import io.mq.core.plan.Planned;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class PlanSessionTest extends SessionFixture {

    private interface Action extends Function<Confirmation, CompletableFuture<? extends Planned<?>>> {

        default Plan plan() {
            return apply(Confirmation.DRY_RUN).join().plan().orElseThrow();
        }

        default void confirm(Plan plan) {
            apply(new Confirmation(false, Optional.of(plan.token()))).join();
        }

        default Plan refusalOf(Plan plan) {
            return assertRefused(Reason.PLAN_CHANGED, () -> confirm(plan))
                    .detail(Plan.class)
                    .orElseThrow();
        }
    }

    private final Action deleteNews = confirmation -> admin.plans().deleteTopic("news", confirmation);

    private static List<String> texts(Plan plan) {
        return plan.effects().stream().map(Effect::text).toList();
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            fixture.publish("news", "m");
        }
    }

    private void commit(String group, long offset) {
        admin.commit(group, "news", 0, offset, "").join();
    }

    private Action seek(String group, StartPosition to) {
        return confirmation -> admin.plans()
                .seek(
                        new SeekRequest(group, "news", OptionalInt.empty(), to, confirmation.isDryRun()),
                        false,
                        confirmation.plan());
    }

    private <T> Action alter(TopicSetting<T> setting, T value) {
        return confirmation ->
                admin.plans().alterTopic("news", 0, TopicConfig.DEFAULTS.with(setting, value), confirmation);
    }

    @Test
    void busyTopicIsDeletedOnlyByAPlanThatSaysSo() {
        Plan empty = deleteNews.plan();
        publish(2);

        Plan busy = deleteNews.refusalOf(empty);
        assertThat(admin.describeTopic("news").messages()).isEqualTo(2);
        assertThat(texts(busy))
                .contains("Deletes 2 messages.")
                .last()
                .asString()
                .contains("until you confirm");

        publish(1);
        deleteNews.confirm(busy);
        assertRefused(Reason.TOPIC_NOT_FOUND, () -> admin.describeTopic("news"));
    }

    @Test
    void planFitsNeitherAnotherActionNorATopicThatWasCreatedAgain() {
        Plan plan = deleteNews.plan();
        alter(TopicSetting.TTL, Duration.ofDays(1)).refusalOf(plan);

        admin.deleteTopic("news").join();
        fixture.create("news", 1);

        assertThat(texts(deleteNews.refusalOf(plan))).containsExactly("Deletes topic 'news'.");
    }

    @Test
    void garbledPlanIsInvalid() {
        for (String garbled : List.of("", ".", "no plan", "AAE.", "AAICeAA.")) {
            assertRefused(
                    Reason.INVALID_FIELD,
                    () -> deleteNews
                            .apply(new Confirmation(false, Optional.of(garbled)))
                            .join());
        }
    }

    @Test
    void planNeedsTheActionsPermissionAndRevealsOnlyTheNumberOfHiddenGroups() {
        publish(3);
        commit("hidden", 1);
        Session kim = user("kim");
        Action delete = confirmation -> kim.plans().deleteTopic("news", confirmation);
        allow("kim", "consume topic:news");
        assertRefused(Reason.PERMISSION_DENIED, delete::plan);
        allow("kim", "delete topic:news");

        assertThat(texts(delete.plan()))
                .containsExactly(
                        "Deletes topic 'news'.",
                        "Deletes 3 messages.",
                        "Messages are also lost to 1 group that you may not see.");
        assertThat(auditEvents).noneMatch(event -> event.outcome() == Audit.Outcome.DONE);
    }

    @Test
    void planOfManyGroupsIsBounded() {
        publish(2);
        for (int i = 0; i < 13; i++) {
            commit("g" + i, 0);
        }

        assertThat(texts(deleteNews.plan())).hasSize(13).endsWith("Other groups lose up to 6 unread messages.");
    }

    @Test
    void stricterSettingsSayWhatTheyDeleteAndOthersHaveNoEffect() {
        publish(3);
        commit("g", 1);
        fixture.passTime(Duration.ofHours(2));

        assertThat(texts(alter(TopicSetting.RETENTION, Duration.ofHours(1)).plan()))
                .containsExactly(
                        "Messages are deleted once they are older than 1h.",
                        "Deletes 3 messages now.",
                        "Group 'g' loses 2 unread messages.");
        assertThat(texts(alter(TopicSetting.TTL, Duration.ofHours(1)).plan()))
                .endsWith("Group 'g' loses 2 unread messages.");
        assertThat(texts(alter(TopicSetting.DELETE_SETTLED, true).plan())).endsWith("Deletes 1 message now.");
        assertThat(alter(TopicSetting.RETENTION, TopicConfig.FOREVER).plan().effects())
                .isEmpty();
        assertThat(admin.describeTopic("news").topic().config()).isEqualTo(TopicConfig.DEFAULTS);
    }

    @Test
    void endingCompactionOrKeepUnsettledCountsWhatRetentionThenDeletes() {
        publish(2);
        alter(TopicSetting.KEEP_UNSETTLED, true).apply(Confirmation.NONE).join();
        alter(TopicSetting.RETENTION, Duration.ofHours(1))
                .apply(Confirmation.NONE)
                .join();
        fixture.passTime(Duration.ofHours(2));
        assertThat(texts(alter(TopicSetting.KEEP_UNSETTLED, false).plan())).endsWith("Deletes 2 messages now.");

        admin.alterTopic(
                        "news",
                        0,
                        TopicConfig.DEFAULTS
                                .with(TopicSetting.KEEP_UNSETTLED, false)
                                .with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT))
                .join();
        assertThat(texts(
                        alter(TopicSetting.CLEANUP_POLICY, CleanupPolicy.DELETE).plan()))
                .endsWith("Deletes up to 2 messages now.");
    }

    @Test
    void seekSkipsNoMoreThanItsPlanAndPassesNoOffsetsOffAsMessages() {
        publish(3);
        commit("g", 1);
        Action skip = seek("g", StartPosition.LATEST);
        Plan plan = skip.plan();
        assertThat(texts(plan)).containsExactly("Group 'g' skips 2 unread messages.");
        publish(1);

        Plan next = skip.refusalOf(plan);
        assertThat(admin.describeGroup("g").lag()).isEqualTo(3);
        skip.confirm(next);
        assertThat(admin.describeGroup("g").lag()).isZero();

        admin.queues()
                .changeGroup("g", Change.NONE.with(GroupSetting.FILTER, "a = 'b'"), List.of())
                .join();
        assertThat(texts(seek("g", StartPosition.EARLIEST).plan()))
                .containsExactly("Group 'g' reads whatever its filter matches among 4 messages again.");
    }

    @Test
    void changeOrSeekOfAMissingGroupIsRefusedUnlessItDeclaresTheGroup() {
        Change limit = Change.NONE.with(GroupSetting.RATE_LIMIT, 1.0);
        assertRefused(
                Reason.GROUP_NOT_FOUND,
                () -> admin.queues().changeGroup("typo", limit, List.of()).join());
        assertRefused(
                Reason.GROUP_NOT_FOUND,
                () -> seek("typo", StartPosition.LATEST)
                        .apply(Confirmation.NONE)
                        .join());
        assertThat(admin.groups()).isEmpty();

        admin.queues().changeGroup("a", limit, List.of("news")).join();
        admin.plans()
                .seek(
                        new SeekRequest("b", "news", OptionalInt.empty(), StartPosition.LATEST, false),
                        true,
                        Optional.empty())
                .join();
        assertThat(admin.groups()).containsExactly("a", "b");
    }

    @Test
    void purgeKeepsLaterMessagesAndIsRefusedIfAGroupWouldLoseMore() {
        publish(2);
        commit("g", 2);
        Action purge = confirmation ->
                admin.plans().purgeTopic("news", OptionalInt.empty(), StartPosition.LATEST, confirmation);
        Plan plan = purge.plan();
        publish(1);
        seek("g", StartPosition.EARLIEST).apply(Confirmation.NONE).join();

        Plan next = purge.refusalOf(plan);
        assertThat(texts(next)).contains("Deletes 2 messages.", "Group 'g' loses 2 unread messages.");
        purge.confirm(next);
        assertThat(admin.describeTopic("news").messages()).isOne();
    }
}
