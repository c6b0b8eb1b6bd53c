package io.mq.core.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.access.Permissions.Decision;
import io.mq.core.access.Resource.Kind;
import io.mq.core.error.BrokerException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AccessPolicyTest {

    private static final Resource ORDERS = Resource.topic("orders");

    private final AccessPolicy policy = new AccessPolicy();

    private AccessRule put(boolean allows, Subject subject, String permission) {
        AccessRule rule = new AccessRule(allows, subject, Permission.parse(permission));
        policy.put(rule.toEntry());
        return rule;
    }

    private Permissions of(String name, String... roles) {
        return policy.permissionsOf(new Caller(name, Set.of(roles), List.of()));
    }

    @Test
    void operationsAreDeniedByDefault() {
        assertThat(of("alice").decide(Operation.PUBLISH, ORDERS)).isEqualTo(new Decision(false, Optional.empty()));
        assertThat(of("").allow(Operation.DESCRIBE, Kind.CLUSTER, "")).isFalse();
    }

    @Test
    void denyRuleOverridesAllowRule() {
        AccessRule allowed = put(true, Subject.user("alice"), "all topic:*");
        assertThat(of("alice").decide(Operation.PUBLISH, ORDERS)).isEqualTo(new Decision(true, Optional.of(allowed)));
        AccessRule denied = put(false, Subject.role("intern"), "publish topic:orders");
        assertThat(of("alice", "intern").decide(Operation.PUBLISH, ORDERS))
                .isEqualTo(new Decision(false, Optional.of(denied)));
        assertThat(of("alice", "intern").allow(Operation.CONSUME, Kind.TOPIC, "orders"))
                .isTrue();
        assertThat(of("bob").allow(Operation.CONSUME, Kind.TOPIC, "orders")).isFalse();
    }

    @Test
    void deadLetterTopicInheritsDenyRuleUnlessAllowedByExactName() {
        AccessRule denied = put(false, Subject.user("eve"), "all topic:orders");
        put(true, Subject.user("eve"), "consume topic:orders.*");
        for (String topic : List.of("orders.dlq", "orders.dlq.dlq")) {
            assertThat(of("eve", "admin").decide(Operation.CONSUME, Resource.topic(topic)))
                    .isEqualTo(new Decision(false, Optional.of(denied)));
            assertThat(of("eve", "admin").isVisible(Kind.TOPIC, topic)).isFalse();
        }

        put(true, Subject.user("eve"), "consume topic:orders.dlq");

        Permissions eve = of("eve", "admin");
        assertThat(eve.allow(Operation.CONSUME, Kind.TOPIC, "orders.dlq")).isTrue();
        assertThat(eve.isVisible(Kind.TOPIC, "orders.dlq")).isTrue();
        assertThat(eve.allow(Operation.DELETE, Kind.TOPIC, "orders.dlq")).isFalse();
        assertThat(eve.allow(Operation.CONSUME, Kind.TOPIC, "orders")).isFalse();
        assertThat(eve.allow(Operation.CONSUME, Kind.TOPIC, ".dlq".repeat(100_000)))
                .isTrue();
    }

    @Test
    void consumableTopicsFollowRulesAndTokenLimits() {
        put(false, Subject.user("eve"), "consume topic:%u-secret");
        List<Permission> limits = List.of(Permission.parse("consume topic:eve-*"));
        TopicScope scope = policy.permissionsOf(new Caller("eve", Set.of("consumer"), limits))
                .consumableTopics();
        TopicScope ofPublishingToken = policy.permissionsOf(
                        new Caller("bob", Set.of("admin"), List.of(Permission.parse("publish topic:*"))))
                .consumableTopics();

        assertThat(List.of("eve-1", "eve-secret", "eve-secret.dlq", "orders"))
                .filteredOn(scope::covers)
                .containsExactly("eve-1");
        assertThat(ofPublishingToken.covers("orders")).isFalse();
        assertThat(ofPublishingToken.coversEveryTopic()).isFalse();
        assertThat(of("bob", "consumer").consumableTopics().coversEveryTopic()).isTrue();
    }

    @Test
    void userNameIsNoSyntaxOfATopicScope() {
        for (String name : List.of("*", "!orders")) {
            Caller caller = new Caller(name, Set.of("consumer"), List.of(Permission.parse("consume topic:%u")));

            assertThat(policy.permissionsOf(caller).consumableTopics().covers("news"))
                    .as(name)
                    .isFalse();
        }
    }

    @Test
    void builtInRolesGrantExpectedPermissions() {
        assertThat(of("a", "admin").allow(Operation.ADMINISTER, Kind.CLUSTER, ""))
                .isTrue();
        assertThat(of("a", "operator").allow(Operation.ALTER, Kind.CLUSTER, "")).isTrue();
        assertThat(of("a", "operator").allow(Operation.ADMINISTER, Kind.CLUSTER, ""))
                .isFalse();
        assertThat(of("a", "operator").allow(Operation.CONSUME, Kind.TOPIC, "orders"))
                .isFalse();
        assertThat(of("a", "publisher").allow(Operation.PUBLISH, Kind.TOPIC, "orders"))
                .isTrue();
        assertThat(of("a", "publisher").allow(Operation.CONSUME, Kind.TOPIC, "orders"))
                .isFalse();
        assertThat(of("a", "consumer").allow(Operation.CONSUME, Kind.GROUP, "g"))
                .isTrue();
        assertThat(of("a", "viewer").allow(Operation.DESCRIBE, Kind.GROUP, "g")).isTrue();
        assertThat(of("a", "viewer").allow(Operation.CONSUME, Kind.GROUP, "g")).isFalse();
    }

    @Test
    void anyPermissionMakesResourceVisibleUnlessDescribeIsDenied() {
        put(true, Subject.user("alice"), "publish topic:orders");
        assertThat(of("alice").allow(Operation.DESCRIBE, Kind.TOPIC, "orders")).isFalse();
        assertThat(of("alice").isVisible(Kind.TOPIC, "orders")).isTrue();
        assertThat(of("alice").isVisible(Kind.TOPIC, "other")).isFalse();
        put(false, Subject.user("alice"), "describe topic:orders");
        assertThat(of("alice").isVisible(Kind.TOPIC, "orders")).isFalse();
    }

    @Test
    void tokenGrantsIntersectionOfItsLimitsAndOwnersPermissions() {
        put(true, Subject.user("alice"), "publish topic:%u.*");
        Permissions limited =
                policy.permissionsOf(new Caller("alice", Set.of(), List.of(Permission.parse("all topic:alice.a*"))));
        assertThat(limited.allow(Operation.PUBLISH, Kind.TOPIC, "alice.a1")).isTrue();
        assertThat(limited.allow(Operation.PUBLISH, Kind.TOPIC, "alice.b1")).isFalse();
        assertThat(limited.allow(Operation.CONSUME, Kind.TOPIC, "alice.a1")).isFalse();
    }

    @Test
    void removingUserRemovesTheirTokensAndRules() {
        User alice = new User("alice", Optional.empty(), Set.of(), "");
        AccessToken token = AccessToken.of("mq_secret", "alice", "job", Instant.EPOCH, Optional.empty(), List.of());
        policy.put(alice.toEntry());
        policy.put(token.toEntry());
        AccessRule rule = put(true, Subject.user("alice"), "all topic:*");
        AccessRule other = put(true, Subject.role("alice"), "all topic:*");

        assertThat(policy.remove(alice.toEntry().key()))
                .containsExactlyInAnyOrder(
                        alice.toEntry().key(),
                        token.toEntry().key(),
                        rule.toEntry().key());
        assertThat(policy.tokenByHash(AccessToken.hash("mq_secret"))).isEmpty();
        assertThat(policy.rules()).containsExactly(other);
    }

    @Test
    void usersAndTokensRoundTripThroughEntries() {
        AccessToken token = AccessToken.of(
                "mq_secret",
                "alice",
                "nightly job ☕",
                Instant.ofEpochMilli(5),
                Optional.of(Instant.ofEpochMilli(9)),
                List.of(Permission.parse("publish topic:a*"), Permission.parse("describe cluster")));
        User user = new User("Алиса", Optional.of("hash"), Set.of("admin", "a"), "origin");
        policy.put(token.toEntry());
        policy.put(user.toEntry());
        assertThat(policy.tokens()).containsExactly(token);
        assertThat(policy.users()).containsExactly(user);
    }

    @Test
    void rejectsInvalidNamesAndNormalizesUnicode() {
        for (String name : List.of("", " a", "a,b", "a*", "%u", "a\nb", "a\u202eb", "x".repeat(201))) {
            assertThatThrownBy(() -> Subject.requireValidName("name", name)).isInstanceOf(BrokerException.class);
        }
        assertThat(Subject.requireValidName("name", "Jose\u0301 Müller@example.com"))
                .isEqualTo("José Müller@example.com");
    }
}
