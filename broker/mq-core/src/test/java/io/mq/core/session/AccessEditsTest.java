package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Subject;
import io.mq.core.access.User;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.Reason;
import io.mq.core.session.AccessAdministration.AlteredUser;
import io.mq.core.session.AccessAdministration.UserChange;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AccessEditsTest extends SessionFixture {

    private static final Subject KIM = Subject.user("kim");

    private CompletableFuture<User> editRoles(Set<String> added, Set<String> removed) {
        return admin.access()
                .alterUser("kim", new UserChange(Optional.empty(), Optional.empty(), added, removed, false))
                .thenApply(AlteredUser::user);
    }

    private CompletableFuture<Quota> editQuota(QuotaLimit set, QuotaLimit... removed) {
        return admin.access().alterQuota(new Quota(KIM, Map.of(set, 4096L)), Set.of(removed));
    }

    private Set<String> roles() {
        return fixture.broker()
                .accessEntries()
                .policy()
                .user("kim")
                .orElseThrow()
                .roles();
    }

    @Test
    void concurrentEditsKeepEachOthersResults() throws IOException {
        user("kim", "revoked");

        Stream.of(
                        IntStream.range(0, 20).mapToObj(i -> editRoles(Set.of("r" + i), Set.of())),
                        Stream.of(editRoles(Set.of(), Set.of("revoked"))),
                        Stream.of(QuotaLimit.values()).map(limit -> editQuota(limit)))
                .<CompletableFuture<?>>flatMap(edits -> edits)
                .toList()
                .forEach(CompletableFuture::join);
        fixture.restart();
        openSessions();

        assertThat(roles()).hasSize(20).doesNotContain("revoked");
        assertThat(admin.access().quotas().get(0).bounds()).containsOnlyKeys(QuotaLimit.values());
    }

    @Test
    void concurrentEditsCannotOverfillTheRoles() {
        user("kim");

        assertRefused(
                Reason.INVALID_FIELD,
                () -> CompletableFuture.allOf(editRoles(many("a"), Set.of()), editRoles(many("b"), Set.of()))
                        .join());

        assertThat(roles()).isIn(many("a"), many("b"));
    }

    private static Set<String> many(String letter) {
        return IntStream.range(0, 800).mapToObj(i -> letter.repeat(50) + i).collect(Collectors.toSet());
    }

    @Test
    void editsWorkBeforeAnUpgradeHasFinished() throws IOException {
        user("kim", "a", "b");
        fixture.restartAtLevel(FeatureLevels.RELEASE_0_6);
        openSessions();

        assertThat(editRoles(Set.of("c"), Set.of("a")).join().roles()).containsOnly("b", "c");
        editQuota(QuotaLimit.TOPICS).join();
        editQuota(QuotaLimit.CONNECTIONS).join();
        assertThat(editQuota(QuotaLimit.PUBLISH_BYTES, QuotaLimit.TOPICS).join().bounds())
                .containsOnlyKeys(QuotaLimit.CONNECTIONS, QuotaLimit.PUBLISH_BYTES);
    }
}
