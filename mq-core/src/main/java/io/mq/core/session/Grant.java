package io.mq.core.session;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.Bound;
import io.mq.core.access.Caller;
import io.mq.core.access.Operation;
import io.mq.core.access.Permissions;
import io.mq.core.access.Quota;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.access.TopicScope;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Names;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What a caller may do, as rules, users and tokens are at the time of each question.
 *
 * <p>Safe for use by any thread.
 */
public final class Grant {

    /** Of everybody where nobody is asked who they are. */
    static final Grant FREE = new Grant(null, null, null, null, null);

    /** Identities may end by themselves, and are looked at as often as this. */
    private static final long TRUST_MILLIS = 1_000;

    /** Null for one that allows everything. */
    private final Identity identity;

    private final AccessPolicy policy;
    private final InstantSource clock;
    private final Refusals refusals;

    private volatile Known known;

    /** What the caller has been allowed and goes on to use; of a lasting call only, null else. */
    private final Set<Use> uses;

    /** The newest of them: a stream does the same again and again. */
    private volatile Use lastUse;

    /** What was worked out of a policy. */
    private record Known(
            int revision, long untilMillis, Caller caller, Permissions permissions, Optional<Quota> quota) {}

    private record Use(Operation operation, Kind kind, String name) {

        boolean is(Operation otherOperation, Kind otherKind, String otherName) {
            return operation == otherOperation && kind == otherKind && name.equals(otherName);
        }
    }

    /** Is told of everything that is refused. */
    @FunctionalInterface
    interface Refusals {
        void refused(Caller caller, Operation operation, Resource resource);
    }

    Grant(Identity identity, AccessPolicy policy, InstantSource clock, Refusals refusals) {
        this(identity, policy, clock, refusals, null);
    }

    private Grant(Identity identity, AccessPolicy policy, InstantSource clock, Refusals refusals, Set<Use> uses) {
        this.identity = identity;
        this.policy = policy;
        this.clock = clock;
        this.refusals = refusals;
        this.uses = uses;
    }

    /** The same for a call that lasts, and has to end when it is not allowed any more. */
    Grant lasting() {
        return identity == null ? this : new Grant(identity, policy, clock, refusals, ConcurrentHashMap.newKeySet());
    }

    private Known known() {
        Known current = known;
        int revision = policy.revision();
        if (current == null || current.revision != revision || clock.millis() > current.untilMillis) {
            // The revision was read before the policy: what changes meanwhile is found the next time.
            Caller caller = identity.caller(policy, clock.instant()).orElseThrow(Grant::gone);
            current = new Known(
                    revision,
                    clock.millis() + TRUST_MILLIS,
                    caller,
                    policy.permissionsOf(caller),
                    policy.quotaOf(caller));
            known = current;
        }
        return current;
    }

    private static BrokerException gone() {
        return BrokerException.of(
                Reason.UNAUTHENTICATED,
                "the password, token or certificate that this call came with is not good any more; sign in again");
    }

    Identity identity() {
        return identity == null ? Identity.NOBODY : identity;
    }

    void requireUser() {
        if (identity != null && !caller().isKnown()) {
            throw unknown();
        }
    }

    private static BrokerException unknown() {
        return BrokerException.of(
                Reason.UNAUTHENTICATED,
                "this call needs a user: send a password or a token with it, or connect with a certificate");
    }

    public Caller caller() {
        return identity == null ? Caller.UNKNOWN : known().caller;
    }

    /** How much the caller may send and read; empty for as much as they like. */
    Optional<Quota> quota() {
        return identity == null ? Optional.empty() : known().quota;
    }

    /** One bound of the caller's quota; {@link Long#MAX_VALUE} where there is none. */
    long max(Bound bound) {
        return quota().map(quota -> quota.bounds().get(bound)).orElse(Long.MAX_VALUE);
    }

    public boolean allows(Operation operation, Kind kind, String name) {
        if (identity == null) {
            return true;
        }
        boolean isAllowed = known().permissions.allow(operation, kind, name);
        if (isAllowed && uses != null) {
            note(operation, kind, name);
        }
        return isAllowed;
    }

    /** Whether a rule denies it, as opposed to no rule allowing it. */
    boolean isDenied(Operation operation, Kind kind, String name) {
        return identity != null && known().permissions.deny(operation, kind, name);
    }

    TopicScope consumableTopics() {
        return identity == null ? TopicScope.EVERY_TOPIC : known().permissions.consumableTopics();
    }

    private void note(Operation operation, Kind kind, String name) {
        Use last = lastUse;
        if (last == null || !last.is(operation, kind, name)) {
            Use use = new Use(operation, kind, name);
            uses.add(use);
            lastUse = use;
        }
    }

    /** @throws BrokerException where the caller may not */
    public void require(Operation operation, Kind kind, String name) {
        if (!allows(operation, kind, name)) {
            throw refused(operation, new Resource(kind, name));
        }
    }

    /** Whether the caller may know that it is there. */
    public boolean sees(Kind kind, String name) {
        return identity == null || known().permissions.allowSight(kind, name);
    }

    /**
     * What the caller may do with a resource. Asking is no attempt, and is not audited.
     *
     * @param name empty for what they may do with at least one name
     */
    public List<Operation> operations(Kind kind, Optional<String> name) {
        if (identity == null) {
            return List.copyOf(kind.operations());
        }
        Permissions permissions = known().permissions;
        List<String> names = name.map(List::of).orElseGet(() -> permissions.examples(kind));
        return kind.operations().stream()
                .filter(operation -> names.stream()
                        .anyMatch(each -> (operation == Operation.DESCRIBE && kind != Kind.CLUSTER)
                                ? permissions.allowSight(kind, each)
                                : permissions.allow(operation, kind, each)))
                .toList();
    }

    void requireSight(Kind kind, String name) {
        if (!sees(kind, name)) {
            throw refused(Operation.DESCRIBE, new Resource(kind, name));
        }
    }

    /** The same whether there is such a resource or not. */
    private BrokerException refused(Operation operation, Resource resource) {
        if (resource.kind() != Kind.CLUSTER) {
            // What is no name is not repeated.
            Names.requireValid(resource.kind().toString(), resource.name(), Names.CHARS_MAX);
        }
        return refused(operation, resource, "%s %s".formatted(operation, resource));
    }

    /** @param action what the caller may not do, for the message */
    BrokerException refused(Operation operation, Resource resource, String action) {
        Caller caller = caller();
        refusals.refused(caller, operation, resource);
        if (!caller.isKnown()) {
            return unknown();
        }
        return BrokerException.of(
                Reason.PERMISSION_DENIED,
                "'%s' may not %s; whoever administers this cluster can allow it".formatted(caller.name(), action),
                Map.of("operation", operation.toString(), "resource", resource.toString()));
    }

    /** Why a lasting call has to end; empty where all that it does is still allowed. */
    Optional<BrokerException> lost() {
        if (identity == null) {
            return Optional.empty();
        }
        try {
            for (Use use : uses) {
                require(use.operation, use.kind, use.name);
            }
            // One that has asked for nothing yet may have lost its user all the same.
            known();
            return Optional.empty();
        } catch (BrokerException e) {
            return Optional.of(e);
        }
    }
}
