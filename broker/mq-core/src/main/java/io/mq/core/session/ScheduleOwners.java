package io.mq.core.session;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Caller;
import io.mq.core.access.Operation;
import io.mq.core.access.Quota;
import io.mq.core.access.Resource;
import io.mq.core.access.SignIn;
import io.mq.core.broker.schedule.OwnerAccess;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.schedule.ScheduleOwner;
import io.mq.core.session.auth.ForwardedCaller;
import io.mq.core.session.auth.Identity;
import io.mq.core.session.quota.Accounts;
import io.mq.core.session.quota.Usage;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** Checks the owners of schedules as if they published each occurrence themselves. Thread-safe. */
final class ScheduleOwners implements OwnerAccess {

    private static final Instant NEVER = Instant.ofEpochMilli(Long.MAX_VALUE);

    private final SignIn mode;
    private final AccessPolicy policy;
    private final Accounts accounts;
    private final InstantSource clock;

    ScheduleOwners(SignIn mode, AccessPolicy policy, Accounts accounts, InstantSource clock) {
        this.mode = mode;
        this.policy = policy;
        this.accounts = accounts;
        this.clock = clock;
    }

    /** A schedule ends with an API token. It outlives console sessions, passwords, JWTs and certificates. */
    static ScheduleOwner of(Authorizer authorizer, AccessPolicy policy) {
        Identity identity = switch (authorizer.identity()) {
            case Identity.Named named -> new Identity.Named(named.name(), named.roles(), named.denyOnlyRoles(), NEVER);
            case Identity.Certified certified -> new Identity.Certified(certified.name(), NEVER);
            case Identity.Token(String id)
            when policy.token(id).filter(ScheduleOwners::isConsoleSession).isPresent() ->
                new Identity.Known(authorizer.caller().name());
            case Identity other -> other;
        };
        return new ScheduleOwner(authorizer.caller().name(), ForwardedCaller.encode(identity, ""));
    }

    /** A restricted token must stay the owner, even in a session, or its restrictions would be lost. */
    private static boolean isConsoleSession(AccessToken token) {
        return token.isSession()
                && token.limits().isEmpty()
                && token.providerRoles().isEmpty();
    }

    @Override
    public Grant authorize(ScheduleOwner owner, String topic) {
        boolean isAnonymous = owner.user().isEmpty();
        if (mode == SignIn.OFF || (isAnonymous && mode == SignIn.OPTIONAL)) {
            return bytes -> {};
        }
        if (isAnonymous) {
            throw refusal("it was declared without signing in, which is now required");
        }
        Caller caller = ForwardedCaller.decode(owner.identity())
                .identity()
                .caller(policy, clock.instant())
                .orElseThrow(() ->
                        refusal("the account or token of its owner '%s' is no longer valid".formatted(owner.user())));
        if (!policy.permissionsOf(caller).allow(Operation.PUBLISH, Resource.Kind.TOPIC, topic)) {
            throw refusal("its owner '%s' may no longer publish to the topic".formatted(owner.user()));
        }
        Optional<Quota> quota = policy.quotaOf(caller);
        return bytes -> {
            Usage usage = accounts.of(caller.name()).published();
            usage.requireQuota(quota);
            usage.add(1, bytes, quota);
        };
    }

    private static BrokerException refusal(String cause) {
        return BrokerException.of(
                Reason.PERMISSION_DENIED,
                cause
                        + "; declare the schedule again, as its owner or as a user who may alter the topic, or delete it");
    }
}
