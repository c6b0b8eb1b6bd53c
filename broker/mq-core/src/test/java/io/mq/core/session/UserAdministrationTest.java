package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessExplanation;
import io.mq.core.access.AccessRule;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Caller;
import io.mq.core.access.FilterScope;
import io.mq.core.access.Operation;
import io.mq.core.access.Permission;
import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.access.Subject;
import io.mq.core.access.TopicCreator;
import io.mq.core.access.TopicScope;
import io.mq.core.access.User;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.access.Author;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand.Action;
import io.mq.core.config.RoleMapping;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.session.AccessAdministration.UserChange;
import io.mq.core.session.TokenAdministration.NewToken;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.Identity;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of users and rules neither grant by accident nor lock everybody out. */
class UserAdministrationTest extends SessionFixture {

    private void restartAtLevel(int level) throws IOException {
        fixture.restartAtLevel(level);
        openSessions();
    }

    private Session external(String name, String... roles) {
        return forwarded(Identity.ofName(name, Set.of(roles), now.plus(Duration.ofHours(1))));
    }

    private CompletableFuture<User> addUser(String name, String... roles) {
        return admin.access().createUser(name, Optional.empty(), Set.of(roles));
    }

    private CompletableFuture<AccessRule> addRule(boolean allows, String role, String permission) {
        return admin.access().addRule(allows, Subject.role(role), Permission.parse(permission));
    }

    private CompletableFuture<Boolean> edit(EditAccessEntryCommand command) {
        return fixture.broker().accessEntries().edit(command);
    }

    private static Stream<String> readable(Session session, String... topics) {
        return Stream.of(topics).filter(topic -> session.authorizer().allows(Operation.CONSUME, Kind.TOPIC, topic));
    }

    @Test
    void deletedNameStaysLockedOutUntilItIsAddedOrForgotten() throws IOException {
        addUser("kim").join();
        deny("kim", "all topic:payroll");
        admin.access().deleteUser("kim").join();
        fixture.restart();
        openSessions();

        assertThat(assertRefused(Reason.UNAUTHENTICATED, () -> external("kim", "consumer")))
                .hasMessageContaining("was deleted");
        assertThat(admin.access().deletedUsers()).containsExactly("kim");
        assertRefused(
                Reason.USER_NOT_FOUND, () -> admin.access().deleteUser("kim").join());

        addUser("kim").join();
        assertThat(readable(external("kim", "consumer"), "news")).hasSize(1);

        admin.access().deleteUser("kim").join();
        admin.access().forgetUser("kim").join();
        assertThat(admin.access().deletedUsers()).isEmpty();
        assertThat(readable(external("kim", "consumer"), "news")).hasSize(1);
        assertRefused(
                Reason.USER_NOT_FOUND, () -> admin.access().forgetUser("kim").join());
    }

    @Test
    void deletionLeavesDenyRulesUntilAnUpgradeHasFinished() throws IOException {
        restartAtLevel(FeatureLevels.RELEASE_0_6);
        addUser("kim").join();

        admin.access().deleteUser("kim").join();

        assertThat(external("kim", "admin").authorizer().isLockedOut()).isTrue();
        addRule(true, "team", "consume topic:%u-*").join();
        addUser("shop-eu").join();
        assertRefused(
                Reason.UPGRADE_UNFINISHED,
                () -> admin.access().deleteUser("shop-eu").join());
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.RELEASE_0_6, FeatureLevels.RELEASE_0_7})
    void nameThatWasDeletedDuringAnUpgradeCanBeAddedOrForgotten(int laterLevel) throws IOException {
        restartAtLevel(FeatureLevels.RELEASE_0_6);
        for (String name : List.of("kim", "sam")) {
            addUser(name).join();
            admin.access().deleteUser(name).join();
        }
        Stream.of("all topic:*", "all group:*", "all cluster").forEach(all -> deny("banned", all));
        deny("kim", "all topic:payroll");
        restartAtLevel(laterLevel);

        addUser("kim", "consumer").join();
        addUser("banned", "consumer").join();

        assertThat(readable(external("kim"), "news", "payroll")).containsExactly("news");
        assertThat(readable(external("banned"), "news")).isEmpty();
        admin.access().forgetUser("sam").join();
        assertThat(readable(external("sam", "consumer"), "news")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.RELEASE_0_6, FeatureLevels.RELEASE_0_7})
    void accessCanBeTakenAwayAndRegainedWhenMetadataIsFull(int level) throws IOException {
        restartAtLevel(level);
        user("kim", "viewer");
        MemoryAccount metadata = fixture.broker().memory().account(Share.METADATA);
        metadata.charge(2 * metadata.limit());
        assertRefused(Reason.LIMIT_REACHED, () -> addUser("sam").join());

        admin.access()
                .alterUser("kim", new UserChange(Optional.empty(), Optional.of(Set.of()), Set.of(), Set.of(), true))
                .join();
        admin.access().deleteUser("kim").join();
        edit(EditAccessEntryCommand.of(
                        Action.REGAIN, new User("root", Optional.of("hash"), Set.of("admin"), "origin").toEntry()))
                .join();

        assertThat(admin.access().users()).extracting(User::name).containsExactly("admin", "root");
        assertThat(admin.access()
                        .explain(Optional.of("kim"), Set.of("consumer"), "consume", "topic:news")
                        .isAllowed())
                .isFalse();
    }

    /** A lagging node lets such a call pass, because it still takes the caller for an administrator. */
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.RELEASE_0_6, FeatureLevels.RELEASE_0_7})
    void demotedAdministratorChangesOnlyTheirOwnCredentials(int level) throws IOException {
        restartAtLevel(level);
        user("kim", "viewer");
        AccessEntry kim = User.change("kim", Optional.empty(), Optional.empty(), Optional.empty());
        AccessEntry token = AccessToken.of("mq_late", "kim", "late", now, Optional.empty(), List.of())
                .toEntry();
        Author byPassword = new Author(Optional.of(kim), Optional.empty());
        Author byCertificate = new Author(Optional.empty(), Optional.of(new Caller("kim", Set.of(), List.of())));
        Author byToken = new Author(Optional.of(new AccessEntry(token.key(), Map.of())), Optional.empty());
        edit(EditAccessEntryCommand.of(Action.PUT, token).by(Optional.of(byPassword)))
                .join();

        for (Author author : List.of(byPassword, byCertificate, byToken)) {
            Stream.of(
                            EditAccessEntryCommand.alter(kim, Set.of("admin"), Set.of()),
                            EditAccessEntryCommand.alter(
                                    User.change(
                                            "kim", Optional.empty(), Optional.empty(), Optional.of(Set.of("admin"))),
                                    Set.of(),
                                    Set.of()),
                            EditAccessEntryCommand.of(
                                    Action.PUT,
                                    new AccessRule(true, Subject.user("kim"), Permission.parse("all cluster"))
                                            .toEntry()),
                            EditAccessEntryCommand.of(
                                    Action.PUT,
                                    AccessToken.of("mq_other", "admin", "other", now, Optional.empty(), List.of())
                                            .toEntry()))
                    .forEach(command -> assertRefused(
                            Reason.PERMISSION_DENIED,
                            () -> edit(command.by(Optional.of(author))).join()));
        }
        assertThat(edit(EditAccessEntryCommand.of(Action.DELETE, token.key()).by(Optional.of(byToken)))
                        .join())
                .isTrue();
    }

    @Test
    void filterScopeCoversWhatItsAuthorMayConsumeOfAnotherUsersTopics() {
        String[] topics = {"shop-orders", "shop-eu", "shop-eu-orders", "shop-eu-orders.dlq", "shop-eu-pay", "news"};
        addRule(true, "team", "all topic:%u-*").join();
        Session shop = user("shop", "team");
        user("shop-eu", "team");
        allow("shop", "consume topic:shop-eu-orders");
        put(new FilterScope("g", shop.authorizer().consumableTopics(), now).toEntry());

        TopicScope stored = fixture.broker()
                .accessEntries()
                .policy()
                .filterScope("g")
                .orElseThrow()
                .topics();

        assertThat(readable(shop, topics)).containsExactly("shop-orders", "shop-eu-orders");
        assertThat(Stream.of(topics).filter(stored::covers)).containsExactly("shop-orders", "shop-eu-orders");
        assertThat(Stream.of(topics)
                        .filter(external("shop-us", "team").authorizer().consumableTopics()::covers))
                .isEmpty();
    }

    @Test
    void ownNamesLeaveOutLongerUsersInEveryFormOfRule() {
        addRule(true, "team", "all topic:%u-eu-*").join();
        addRule(true, "team", "all topic:%u-us-in").join();
        addRule(true, "team", "all topic:app.%u.*").join();
        Session shop = user("shop", "team");
        Stream.of("shop-eu-west", "shop-us", "shop.x", "shops").forEach(name -> user(name, "team"));

        assertThat(readable(shop, "shop-eu-a", "shop-eu-west-a", "shop-us-in", "app.shop.a", "app.shop.x.a"))
                .containsExactly("shop-eu-a", "app.shop.a");
        user("shop-eu", "team");
        assertThat(readable(shop, "shop-eu-a")).isEmpty();
    }

    @Test
    void nameBelongsToTheUserWithTheLongestMatchEvenAfterItsDeletion() {
        String[] topics = {"shop-orders", "shop-europe", "shop-eu", "shop-eu.dlq", "shop-eu-orders"};
        addRule(true, "team", "all topic:%u-*").join();
        Session shop = user("shop", "team");
        Session europe = user("shop-eu", "team");
        fixture.create("shop-eu-orders", 1);

        assertThat(readable(shop, topics)).containsExactly("shop-orders", "shop-europe");
        assertThat(readable(europe, topics)).containsExactly("shop-eu-orders");
        assertThat(admin.access()
                        .explain(Optional.of("shop"), Set.of(), "consume", "topic:shop-eu-orders")
                        .note())
                .hasValueSatisfying(note -> assertThat(note).contains("another user"));

        admin.access().deleteUser("shop-eu").join();
        assertThat(readable(shop, topics)).containsExactly("shop-orders", "shop-europe");
        assertRefused(
                Reason.INVALID_FIELD, () -> admin.access().forgetUser("shop-eu").join());

        admin.topics().delete("shop-eu-orders").join();
        admin.access().forgetUser("shop-eu").join();
        assertThat(readable(shop, topics)).containsExactly(topics);
    }

    @Test
    void newUserTakesNoTopicFromAnotherUnlessConfirmed() {
        addRule(true, "team", "all topic:%u-*").join();
        Session shop = user("shop", "team");
        fixture.create("shop-eu-orders", 1);

        assertThat(readable(external("shop-eu", "team"), "shop-eu-orders")).isEmpty();
        assertThat(assertRefused(Reason.INVALID_FIELD, () -> addUser("shop-eu").join()))
                .hasMessageContaining("shop-eu-orders");
        addUser("shop-us").join();

        admin.access().createUser("shop-eu", Optional.empty(), Set.of(), true).join();
        assertThat(readable(external("shop-eu", "team"), "shop-eu-orders")).hasSize(1);
        assertThat(readable(shop, "shop-eu-orders")).isEmpty();
    }

    @Test
    void placeholderNeedsASeparatorAndAStoredRuleWithoutOneStillSeparatesUsers() {
        assertRefused(Reason.INVALID_FIELD, () -> addRule(true, "team", "all topic:%u*"));

        put(new AccessRule(true, Subject.role("team"), Permission.parse("all topic:%u*")).toEntry());
        user("alice", "team");

        assertThat(readable(user("al", "team"), "al-orders", "alice-orders")).containsExactly("al-orders");
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.RELEASE_0_6, FeatureLevels.RELEASE_0_7})
    void onlyAdministratorStaysOne(int level) throws IOException {
        restartAtLevel(level);
        AccessAdministration access = admin.access();
        Permission administer = Permission.parse("administer cluster");

        assertRefused(
                Reason.LAST_ADMINISTRATOR, () -> access.deleteUser("admin").join());
        assertRefused(
                Reason.LAST_ADMINISTRATOR, () -> access.forgetUser("admin").join());
        assertRefused(
                Reason.LAST_ADMINISTRATOR,
                () -> access.alterUser("admin", Optional.empty(), Optional.of(Set.of("viewer")))
                        .join());
        assertRefused(
                Reason.LAST_ADMINISTRATOR,
                () -> access.addRule(false, Subject.user("admin"), administer).join());
        AccessAdministration second = user("second", "admin").access();
        assertRefused(
                Reason.LAST_ADMINISTRATOR,
                () -> addRule(false, "admin", "all cluster").join());

        AccessRule own =
                access.addRule(true, Subject.user("second"), administer).join();
        access.deleteUser("admin").join();
        second.alterUser("second", Optional.empty(), Optional.of(Set.of())).join();
        assertRefused(
                Reason.LAST_ADMINISTRATOR, () -> second.deleteRule(own.id()).join());
    }

    @Test
    void administratorWhoCannotSignInDoesNotCount() {
        addUser("ghost", "admin").join();
        token(admin, "ghost", Optional.of(Duration.ofSeconds(1)));
        admin.tokens()
                .create(
                        Optional.of("ghost"),
                        "narrow",
                        Optional.empty(),
                        List.of(Permission.parse("publish topic:news")))
                .join();

        assertRefused(
                Reason.LAST_ADMINISTRATOR,
                () -> admin.access().deleteUser("admin").join());

        Session ghost = signIn(token(admin, "ghost", Optional.of(Duration.ofDays(1))));
        ghost.access().deleteUser("admin").join();
        put(new User("kim", Optional.of("hash"), Set.of("admin"), "").toEntry());
        assertThat(ghost.access()
                        .alterUser("ghost", Optional.empty(), Optional.of(Set.of()))
                        .join()
                        .roles())
                .isEmpty();
    }

    private static NewToken token(Session creator, String owner, Optional<Duration> lifetime) {
        return creator.tokens()
                .create(Optional.of(owner), "job", lifetime, List.of())
                .join();
    }

    private Session signIn(NewToken token) {
        return sessions.signIn(new Credentials(Optional.of("Bearer " + token.secret()), List.of(), "192.0.2.1"))
                .join();
    }

    @Test
    void firstPasswordNeedsAnAdministrator() {
        addUser("kim", "viewer").join();
        Optional<String> password = Optional.of("a long password");

        for (Session kim : List.of(external("kim"), forwarded(new Identity.Certified("kim", now.plusSeconds(60))))) {
            assertThat(assertRefused(
                            Reason.PERMISSION_DENIED, () -> kim.access().alterUser("kim", password, Optional.empty())))
                    .hasMessageContaining("first password");
        }
        admin.access().alterUser("kim", password, Optional.empty()).join();
        assertThat(forwarded("kim")
                        .access()
                        .alterUser("kim", password, Optional.empty())
                        .join()
                        .passwordHash())
                .isPresent();
    }

    @Test
    void tokensForOthersAreListedAndRevokedOnlyOnRequest() throws IOException {
        addUser("shop").join();
        AccessToken ofAlice =
                token(user("alice", "admin"), "shop", Optional.empty()).token();
        AccessToken ofBob =
                token(user("bob", "admin"), "shop", Optional.empty()).token();
        fixture.restart();
        openSessions();
        UserChange revoke = new UserChange(Optional.empty(), Optional.empty(), Set.of(), Set.of(), true);

        assertThat(ofAlice.creator()).contains("alice");
        assertThat(admin.access().deleteUser("bob").join()).containsExactly(ofBob);
        assertThat(admin.access()
                        .alterUser(
                                "alice",
                                new UserChange(Optional.of("new"), Optional.of(Set.of()), Set.of(), Set.of(), false))
                        .join()
                        .tokens()
                        .orElseThrow())
                .contains(ofAlice)
                .doesNotContain(ofBob);

        forwarded("alice").access().alterUser("alice", revoke).join();
        assertThat(admin.tokens().list())
                .as("after a revocation by the demoted creator")
                .contains(ofAlice);
        admin.access().alterUser("alice", revoke).join();
        assertThat(admin.tokens().list()).contains(ofBob).doesNotContain(ofAlice);
    }

    @Test
    void creatorIsStoredOnlyOnceEveryNodeKeepsIt() throws IOException {
        restartAtLevel(FeatureLevels.RELEASE_0_6);

        assertThat(token(admin, "admin", Optional.empty()).token().creator()).isEmpty();
    }

    @Test
    void tokenCannotProlongItself() {
        addUser("shop").join();
        Duration hour = Duration.ofHours(1);
        Session parent = signIn(token(admin, "admin", Optional.of(hour)));
        Session console = signIn(forwarded("admin")
                .tokens()
                .create(Optional.empty(), "console", Optional.of(hour), List.of(), true)
                .join());

        assertThat(token(parent, "admin", Optional.empty()).token().end()).contains(now.plus(hour));
        assertThat(token(parent, "admin", Optional.of(Duration.ofDays(1)))
                        .token()
                        .end())
                .contains(now.plus(hour));
        assertThat(token(parent, "admin", Optional.of(Duration.ofSeconds(5)))
                        .token()
                        .end())
                .contains(now.plusSeconds(5));
        assertThat(token(parent, "shop", Optional.empty()).token().end()).isEmpty();
        assertThat(token(console, "admin", Optional.empty()).token().end()).isEmpty();
    }

    @Test
    void tokenOfAProviderUserLastsAtMostThirtyDays() {
        Session kim = external("kim", "viewer");
        assertThat(assertRefused(Reason.USER_NOT_FOUND, () -> token(kim, "kim", Optional.empty())))
                .hasMessageContaining("mq user add kim --without-password");
        addUser("kim").join();

        assertThat(token(kim, "kim", Optional.empty()).token().end()).contains(now.plus(Duration.ofDays(30)));
        assertThat(assertRefused(Reason.INVALID_FIELD, () -> token(kim, "kim", Optional.of(Duration.ofDays(31)))))
                .hasMessageContaining("at most 30d");
        assertThat(token(external("lee", "admin"), "kim", Optional.empty())
                        .token()
                        .end())
                .isEmpty();
    }

    @Test
    void secretRevokesItsTokenAndIsNeverQuoted() {
        NewToken leaked = token(admin, "admin", Optional.empty());
        String secret = leaked.secret();
        String jwt = "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJraW0ifQ.c2ln";

        for (String text : List.of(secret, jwt)) {
            assertRefused(
                    Reason.TOKEN_NOT_FOUND,
                    () -> admin.tokens().delete("Bearer " + text).join());
            BrokerException refusal = assertRefused(
                    Reason.USER_NOT_FOUND, () -> admin.access().deleteUser(text).join());
            assertThat(refusal.getMessage() + refusal.metadata()).doesNotContain(text);
        }
        admin.tokens().delete(secret).join();

        assertThat(admin.tokens().list()).doesNotContain(leaked.token());
        assertThat(auditEvents.toString()).doesNotContain(secret, jwt);
    }

    @Test
    void deletingAnUnknownNameSaysHowToLockIt() {
        assertThat(assertRefused(
                        Reason.USER_NOT_FOUND,
                        () -> admin.access().deleteUser("CN=a b").join()))
                .hasMessageEndingWith("mq user add 'CN=a b' --without-password && mq user delete 'CN=a b'");
    }

    @Test
    void userWithDenyRulesIsDeletedOnlyAfterAnUpgrade() throws IOException {
        restartAtLevel(FeatureLevels.RELEASE_0_6);
        addUser("kim").join();
        deny("kim", "all topic:payroll");
        addUser("sam", "intern").join();
        addRule(false, "intern", "all topic:payroll").join();

        for (String name : List.of("kim", "sam")) {
            assertRefused(
                    Reason.UPGRADE_UNFINISHED,
                    () -> admin.access().deleteUser(name).join());
        }
        assertThat(admin.access().users()).extracting(User::name).contains("kim", "sam");
    }

    @Test
    void creatorWhoIsNoUserKeepsItsTopicsFromAShorterName() throws IOException {
        String[] topics = {"shop-us-orders", "shop-us-orders.dlq", "shop-us-orders2", "shop-news"};
        addRule(true, "team", "all topic:%u-*").join();
        for (String topic : List.of("shop-us-orders", "shop-news")) {
            fixture.create(topic, 1);
            put(new TopicCreator(topic, "shop-us").toEntry());
        }
        fixture.restart();
        openSessions();
        Session shop = user("shop", "team");

        assertThat(readable(shop, topics)).containsExactly("shop-us-orders2", "shop-news");

        admin.topics().delete("shop-us-orders").join();
        assertThat(readable(shop, topics)).containsExactly(topics);
    }

    @Test
    void explanationMapsProviderRolesAndNamesTheScopeOnlyOfAToken() {
        addRule(false, "intern", "all topic:payroll").join();
        Function<String, AccessExplanation> ofKim = topic -> AccessExplanation.of(
                fixture.broker().accessEntries().policy(),
                "kim",
                Set.of("dev", "admin", "intern"),
                RoleMapping.parse("dev=consumer")::rolesOf,
                Operation.CONSUME,
                Resource.topic(topic));
        Session narrow = signIn(admin.tokens()
                .create(Optional.empty(), "narrow", Optional.empty(), List.of(Permission.parse("publish topic:news")))
                .join());

        assertThat(ofKim.apply("news").rule().orElseThrow().subject()).isEqualTo(Subject.role("consumer"));
        assertThat(ofKim.apply("news").note().orElseThrow()).contains("does not map [admin, intern]");
        assertThat(ofKim.apply("payroll").isAllowed()).isFalse();
        assertThat(narrow.access()
                        .explain(Optional.empty(), Set.of(), "consume", "topic:news")
                        .note()
                        .orElseThrow())
                .contains("token's scope");
        assertThat(user("sam")
                        .access()
                        .explain(Optional.empty(), Set.of(), "consume", "topic:news")
                        .note())
                .isEmpty();
    }

    @Test
    void administratorAtAProviderCounts() {
        AccessAdministration access = external("kim", "admin").access();

        access.deleteUser("admin").join();

        assertRefused(
                Reason.LAST_ADMINISTRATOR,
                () -> access.addRule(false, Subject.role("admin"), Permission.parse("all cluster"))
                        .join());
    }

    @Test
    void stateMachineRefusesWhatAnEarlierCommandHasMadeWrong() {
        user("second", "admin");
        Optional<Author> anybody = Optional.of(new Author(Optional.empty(), Optional.empty()));
        edit(EditAccessEntryCommand.of(Action.DELETE, new AccessEntry.Key(AccessEntry.Type.USER, "second"))
                        .by(anybody))
                .join();
        assertRefused(
                Reason.LAST_ADMINISTRATOR,
                () -> edit(EditAccessEntryCommand.of(Action.DELETE, new AccessEntry.Key(AccessEntry.Type.USER, "admin"))
                                .by(anybody))
                        .join());

        put(new User("kim", Optional.of("new hash"), Set.of(), "").toEntry());
        AccessEntry stolen = User.change("kim", Optional.of("old hash"), Optional.empty(), Optional.empty());
        AccessToken token = AccessToken.of("mq_late", "kim", "late", now, Optional.empty(), List.of());
        assertRefused(
                Reason.UNAUTHENTICATED,
                () -> edit(EditAccessEntryCommand.of(Action.PUT, token.toEntry())
                                .by(Optional.of(new Author(Optional.of(stolen), Optional.empty()))))
                        .join());
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.RELEASE_0_6, FeatureLevels.RELEASE_0_7})
    void regainingAccessDeletesOnlyTheRulesThatKeepTheUserOut(int level) throws IOException {
        restartAtLevel(level);
        put(new AccessRule(false, Subject.role("admin"), Permission.parse("all cluster")).toEntry());
        deny("admin", "administer cluster");
        deny("admin", "consume topic:payroll");
        deny("kim", "all cluster");
        AccessEntry reset = new User("admin", Optional.of("hash"), Set.of("admin"), "origin").toEntry();

        edit(EditAccessEntryCommand.of(Action.REGAIN, reset)).join();

        assertThat(admin.access().rules())
                .extracting(AccessRule::toString)
                .containsExactly("deny user:admin consume topic:payroll", "deny user:kim all cluster");
        assertThat(edit(EditAccessEntryCommand.of(Action.REGAIN, reset).revokingTokens(true))
                        .join())
                .as("a repetition changes something")
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "veiwer, viewer",
        "admin operator, 'admin,operator'",
        "Admin, admin",
        "consumers, consumer",
        "role:admin, admin"
    })
    void nearMissOfARoleIsRefusedUnlessARuleDefinesIt(String typed, String meant) {
        AccessAdministration access = admin.access();
        addUser("kim", "reviewer", "billing").join();

        assertThat(assertRefused(
                        Reason.INVALID_FIELD, () -> addUser("sam", typed).join()))
                .hasMessageContaining("did you mean '%s'?", meant);
        assertRefused(
                Reason.INVALID_FIELD,
                () -> access.alterUser("kim", Optional.empty(), Optional.of(Set.of(typed)))
                        .join());
        assertRefused(
                Reason.INVALID_FIELD,
                () -> addRule(false, typed, "all topic:payroll").join());
        assertRefused(
                Reason.INVALID_FIELD,
                () -> access.setQuota(new Quota(Subject.role(typed), Map.of())).join());

        access.addRule(true, Subject.role(typed), Permission.parse("consume topic:news"), true)
                .join();
        assertThat(addUser("sam", typed).join().roles()).containsExactly(typed);
    }

    @Test
    void explanationUsesProviderRolesOrSaysThatItCannot() {
        AccessExplanation unknown = admin.access().explain(Optional.of("kim"), Set.of(), "consume", "topic:news");
        assertThat(unknown.isAllowed()).isFalse();
        assertThat(unknown.note().orElseThrow()).contains("cannot tell which roles");

        assertThat(List.of(
                        admin.access().explain(Optional.of("kim"), Set.of("consumer"), "consume", "topic:news"),
                        external("kim", "consumer")
                                .access()
                                .explain(Optional.of("kim"), Set.of(), "consume", "topic:news")))
                .allMatch(known -> known.isAllowed() && known.note().isEmpty());
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> external("kim").access().explain(Optional.of("kim"), Set.of("admin"), "consume", "topic:news"));
    }

    @Test
    void auditSaysWhatChangedWithoutSecrets() {
        AccessAdministration access = admin.access();
        Subject kim = Subject.user("kim");
        access.createUser("kim", Optional.of("first secret"), Set.of("viewer")).join();
        String id = admin.tokens()
                .create(Optional.of("kim"), "job", Optional.empty(), List.of())
                .join()
                .token()
                .id();
        access.alterUser(
                        "kim",
                        new UserChange(
                                Optional.of("second secret"), Optional.empty(), Set.of("consumer"), Set.of(), true))
                .join();
        access.deleteRule(access.addRule(false, kim, Permission.parse("all topic:payroll"))
                        .join()
                        .id())
                .join();
        access.setQuota(new Quota(kim, Map.of(QuotaLimit.TOPICS, 5L))).join();
        access.alterQuota(new Quota(kim, Map.of(QuotaLimit.TOPICS, 7L)), Set.of())
                .join();
        access.deleteUser("kim").join();

        assertThat(auditEvents)
                .extracting(event -> event.action() + ": " + event.detail())
                .containsExactly(
                        "create: roles: viewer; password set",
                        "create: owner: kim; label: job; expires: never; limits: none",
                        "alter: roles: viewer → consumer, viewer; password changed; tokens revoked: %s (job)"
                                .formatted(id),
                        "create: rule: deny user:kim all topic:payroll",
                        "delete: rule: deny user:kim all topic:payroll",
                        "alter: topics: none → 5",
                        "alter: topics: 5 → 7",
                        "delete: roles: consumer, viewer; quota deleted: topics=7; name locked out");
    }
}
