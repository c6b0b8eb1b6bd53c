package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.access.AccessRule;
import io.mq.core.access.Operation;
import io.mq.core.access.Permission;
import io.mq.core.access.Resource.Kind;
import io.mq.core.access.Subject;
import io.mq.core.error.Reason;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ForwardedCaller;
import io.mq.core.session.auth.Identity;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that users cannot escape a deny rule on a role from their identity provider by creating a credential. */
class ProviderRolesTest extends SessionFixture {
    private Session signInThroughProvider() {
        user("kim", "consumer");
        return forwarded(kim());
    }

    private Identity kim() {
        return Identity.ofName("kim", Set.of("publisher"), Set.of("contractor", "admin"), now.plusSeconds(60));
    }

    @Test
    void unmappedRoleDeniesButAllowsNothing() {
        addRule(false, "publish topic:payroll");
        addRule(true, "consume topic:news");

        Authorizer kim = forwarded(kim()).authorizer();
        Authorizer scheduleOwner = forwarded(ForwardedCaller.decode(ScheduleOwners.of(
                                        kim, fixture.broker().accessEntries().policy())
                                .identity())
                        .identity())
                .authorizer();

        assertThat(List.of(kim, scheduleOwner)).allSatisfy(caller -> {
            assertThat(caller.allows(Operation.PUBLISH, Kind.TOPIC, "news")).isTrue();
            assertThat(caller.allows(Operation.PUBLISH, Kind.TOPIC, "payroll")).isFalse();
            assertThat(caller.allows(Operation.CONSUME, Kind.TOPIC, "news")).isFalse();
        });
    }

    @Test
    void refusalNamesTheMappingOnlyIfNoRoleIsMapped() {
        Authorizer lee = forwarded(Identity.ofName("lee", Set.of(), Set.of("admin"), now.plusSeconds(60)))
                .authorizer();
        Authorizer kim = forwarded(kim()).authorizer();

        assertThat(lee.unmappedRoles()).containsExactly("admin");
        assertThatThrownBy(() -> lee.require(Operation.CONSUME, Kind.TOPIC, "news"))
                .hasMessageContaining("mq.access.jwt.roles");
        assertThat(kim.unmappedRoles()).isEmpty();
        assertThatThrownBy(() -> kim.require(Operation.CONSUME, Kind.TOPIC, "news"))
                .hasMessageEndingWith("for permission");
    }

    private String createToken() {
        return signInThroughProvider()
                .tokens()
                .create(Optional.empty(), "job", Optional.empty(), List.of())
                .join()
                .secret();
    }

    private void addRule(boolean allows, String permission) {
        put(new AccessRule(allows, Subject.role("contractor"), Permission.parse(permission)).toEntry());
    }

    @Test
    void tokenGetsOnlyTheDenyRulesOfProviderRoles() throws IOException {
        String secret = createToken();
        addRule(false, "consume topic:payroll");
        addRule(true, "publish topic:news");
        fixture.restart();
        openSessions();

        Authorizer token = sessions.signIn(new Credentials(Optional.of("Bearer " + secret), List.of(), "192.0.2.1"))
                .join()
                .authorizer();

        assertThat(token.allows(Operation.CONSUME, Kind.TOPIC, "news")).isTrue();
        assertThat(token.allows(Operation.CONSUME, Kind.TOPIC, "payroll")).isFalse();
        assertThat(token.allows(Operation.PUBLISH, Kind.TOPIC, "news")).isFalse();
    }

    @Test
    void deniedRoleCannotBeTradedForAPassword() {
        addRule(false, "consume topic:payroll");

        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> signInThroughProvider()
                        .access()
                        .alterUser("kim", Optional.of("a long password"), Optional.empty())
                        .join());
    }
}
