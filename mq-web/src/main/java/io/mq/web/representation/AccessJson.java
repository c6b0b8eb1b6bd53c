package io.mq.web.representation;

import io.mq.core.access.AccessRule;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Caller;
import io.mq.core.access.Permission;
import io.mq.core.access.Permissions.Decision;
import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Resource;
import io.mq.core.access.Subject;
import io.mq.core.access.User;
import io.mq.core.session.AccessAdministration.NewToken;
import io.mq.core.session.Audit;
import io.mq.core.session.Authorizer;
import io.mq.core.session.Session;
import io.mq.web.request.Field;
import io.mq.web.request.Required;
import io.mq.web.request.Within;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The JSON representations of users, tokens, rules, quotas and audit events. */
public final class AccessJson {

    private AccessJson() {}

    private static List<String> sorted(Collection<String> names) {
        return List.copyOf(new TreeSet<>(names));
    }

    /** @param name absent for an anonymous caller */
    public record Me(String name, List<String> roles, String signIn, Rights may) {
        public static Me of(Session session, Optional<String> topic, Optional<String> group) {
            Authorizer grant = session.authorizer();
            Caller caller = grant.caller();
            return new Me(
                    caller.isKnown() ? caller.name() : null,
                    sorted(caller.roles()),
                    EnumNames.of(session.signIn()),
                    new Rights(
                            allowed(grant, Resource.Kind.CLUSTER, Optional.empty()),
                            allowed(grant, Resource.Kind.TOPIC, topic),
                            allowed(grant, Resource.Kind.GROUP, group)));
        }

        private static List<String> allowed(Authorizer grant, Resource.Kind kind, Optional<String> name) {
            return grant.operations(kind, name).stream().map(EnumNames::of).toList();
        }
    }

    /** The operations allowed on the requested topic and group, or on at least one if the request names none. */
    public record Rights(List<String> cluster, List<String> topic, List<String> group) {}

    /** @param password absent for a user who authenticates only with a certificate or a token */
    public record CreateUser(@Required String name, String password, List<String> roles) {

        public Set<String> roleSet() {
            return roles == null ? Set.of() : Set.copyOf(roles);
        }
    }

    /** Omitted members stay unchanged. */
    public record AlterUser(String password, List<String> roles) {

        public Optional<Set<String>> roleSet() {
            return Optional.ofNullable(roles).map(Set::copyOf);
        }
    }

    public record UserDetails(String name, List<String> roles, boolean hasPassword) {

        public static UserDetails of(User user) {
            return new UserDetails(
                    user.name(), sorted(user.roles()), user.passwordHash().isPresent());
        }
    }

    public record UserList(List<UserDetails> users) {}

    enum Effect {
        ALLOW,
        DENY;

        /** Returns the spelling that requests use. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Exactly one of the arguments must be non-null. */
    public static Subject subject(String user, String role) {
        if ((user == null) == (role == null)) {
            throw Field.invalid("user", "or role is required, but only one of them");
        }
        return user == null ? Subject.role(role) : Subject.user(user);
    }

    /**
     * The quota of a user or role; see {@link QuotaLimit}. An omitted member means no limit.
     *
     * @param role an alternative to {@code user}; the quota applies to each user with this role
     */
    public record QuotaJson(
            String user,
            String role,
            @Within(min = 1024) Long publishBytes,
            @Within(min = 1024) Long consumeBytes,
            @Within(min = 1) Long publishMessages,
            @Within(min = 1) Long consumeMessages,
            @Within(min = 1) Long connections,
            @Within(min = 0) Long topics) {

        public Quota read() {
            Map<QuotaLimit, Long> bounds = new EnumMap<>(QuotaLimit.class);
            bounds.put(QuotaLimit.PUBLISH_BYTES, publishBytes);
            bounds.put(QuotaLimit.CONSUME_BYTES, consumeBytes);
            bounds.put(QuotaLimit.PUBLISH_MESSAGES, publishMessages);
            bounds.put(QuotaLimit.CONSUME_MESSAGES, consumeMessages);
            bounds.put(QuotaLimit.CONNECTIONS, connections);
            bounds.put(QuotaLimit.TOPICS, topics);
            bounds.values().removeIf(Objects::isNull);
            return new Quota(subject(user, role), bounds);
        }

        public static QuotaJson of(Quota quota) {
            boolean isUser = quota.subject().kind() == Subject.Kind.USER;
            String name = quota.subject().name();
            return new QuotaJson(
                    isUser ? name : null,
                    isUser ? null : name,
                    quota.bounds().get(QuotaLimit.PUBLISH_BYTES),
                    quota.bounds().get(QuotaLimit.CONSUME_BYTES),
                    quota.bounds().get(QuotaLimit.PUBLISH_MESSAGES),
                    quota.bounds().get(QuotaLimit.CONSUME_MESSAGES),
                    quota.bounds().get(QuotaLimit.CONNECTIONS),
                    quota.bounds().get(QuotaLimit.TOPICS));
        }
    }

    public record QuotaList(List<QuotaJson> quotas) {}

    /**
     * Allows or denies operations to a user or a role.
     *
     * @param effect defaults to allow
     * @param resource such as {@code topic:orders.*}, {@code group:%u-*} or {@code cluster}
     */
    public record AddRule(
            Effect effect,
            String user,
            String role,
            @Required List<String> operations,
            @Required String resource) {

        public boolean allows() {
            return effect != Effect.DENY;
        }

        public Subject subject() {
            return AccessJson.subject(user, role);
        }

        public Permission permission() {
            return Permission.of(operations, resource);
        }
    }

    /** @param rule the rule in human-readable form */
    public record RuleDetails(
            String id, String effect, String user, String role, List<String> operations, String resource, String rule) {

        public static RuleDetails of(AccessRule rule) {
            Permission permission = rule.permission();
            boolean isUser = rule.subject().kind() == Subject.Kind.USER;
            String name = rule.subject().name();
            return new RuleDetails(
                    rule.id(),
                    (rule.allows() ? Effect.ALLOW : Effect.DENY).toString(),
                    isUser ? name : null,
                    isUser ? null : name,
                    permission.operations().stream()
                            .sorted()
                            .map(Object::toString)
                            .toList(),
                    permission.resource(),
                    rule.toString());
        }
    }

    public record RuleList(List<RuleDetails> rules) {}

    /**
     * Creates a token with all or some of its owner's permissions.
     *
     * @param owner defaults to the caller
     * @param expiresIn such as {@code 90d}; by default the token never expires
     * @param limits the token's scope, such as {@code publish topic:orders}; defaults to all of the owner's permissions
     */
    public record CreateToken(@Required String label, String owner, Duration expiresIn, List<String> limits) {

        public List<Permission> permissions() {
            return limits == null
                    ? List.of()
                    : limits.stream().map(Permission::parse).toList();
        }
    }

    public record TokenDetails(
            String id, String owner, String label, String createdAt, String expiresAt, List<String> limits) {

        public static TokenDetails of(AccessToken token) {
            return new TokenDetails(
                    token.id(),
                    token.owner(),
                    token.label(),
                    token.createdAt().toString(),
                    token.end().map(Instant::toString).orElse(null),
                    token.limits().stream().map(Permission::toString).toList());
        }
    }

    public record TokenList(List<TokenDetails> tokens) {}

    /** @param secret returned only in this response */
    public record CreatedToken(String secret, TokenDetails token) {

        public static CreatedToken of(NewToken created) {
            return new CreatedToken(created.secret(), TokenDetails.of(created.token()));
        }
    }

    /** @param rule the deciding rule; absent if no rule applies */
    public record Explanation(boolean allowed, String rule) {

        public static Explanation of(Decision decision) {
            return new Explanation(
                    decision.isAllowed(),
                    decision.rule().map(AccessRule::toString).orElse(null));
        }
    }

    /** One entry of the audit log. Members that do not apply are empty. */
    public record AuditEvent(
            String time, String user, String address, String action, String object, String outcome, String detail) {

        public static AuditEvent of(Audit.Event event) {
            return new AuditEvent(
                    event.time().toString(),
                    event.user(),
                    event.address(),
                    event.action(),
                    event.object(),
                    event.outcome().text(),
                    event.detail());
        }
    }

    public record AuditEventList(List<AuditEvent> events) {}
}
