package io.mq.grpc.wire;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.mq.core.access.AccessExplanation;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Permission;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Subject;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.session.AccessAdministration.AlteredUser;
import io.mq.core.session.AccessAdministration.UserChange;
import io.mq.core.session.Audit;
import io.mq.core.session.TokenAdministration.NewToken;
import io.mq.proto.AccessRule;
import io.mq.proto.AlterUserRequest;
import io.mq.proto.Caller;
import io.mq.proto.CreateTokenResponse;
import io.mq.proto.ExplainAccessResponse;
import io.mq.proto.ListAuditEventsResponse;
import io.mq.proto.Quota;
import io.mq.proto.Token;
import io.mq.proto.User;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts users, tokens, access rules and quotas to and from protobuf messages. */
public final class AccessMessages {

    private AccessMessages() {}

    public static Caller toProto(io.mq.core.access.Caller caller) {
        return Caller.newBuilder()
                .setName(caller.name())
                .addAllRoles(new TreeSet<>(caller.roles()))
                .build();
    }

    public static User toProto(io.mq.core.access.User user) {
        return User.newBuilder()
                .setName(user.name())
                .addAllRoles(new TreeSet<>(user.roles()))
                .setHasPassword(user.passwordHash().isPresent())
                .setHasScram(user.scram().isPresent())
                .build();
    }

    public static UserChange change(AlterUserRequest request) {
        return new UserChange(
                request.hasPassword() ? Optional.of(request.getPassword()) : Optional.empty(),
                request.hasRoles() ? Optional.of(Set.copyOf(request.getRoles().getNamesList())) : Optional.empty(),
                Set.of(),
                Set.of(),
                request.getRevokeTokens());
    }

    public static User toProto(AlteredUser altered) {
        User.Builder message = toProto(altered.user()).toBuilder();
        altered.tokens().orElse(List.of()).forEach(token -> message.addTokens(toProto(token)));
        altered.schedules().ifPresent(message::addAllSchedules);
        return message.build();
    }

    public static AccessRule toProto(io.mq.core.access.AccessRule rule) {
        AccessRule.Builder message = AccessRule.newBuilder()
                .setId(rule.id())
                .setDeny(!rule.allows())
                .setResource(rule.permission().resource());
        rule.permission().operations().stream()
                .sorted()
                .forEach(operation -> message.addOperations(operation.toString()));
        return (rule.subject().kind() == Subject.Kind.USER
                        ? message.setUser(rule.subject().name())
                        : message.setRole(rule.subject().name()))
                .build();
    }

    /** Returns the user or the role as a subject. Exactly one of the two names must be non-empty. */
    public static Subject subject(String user, String role) {
        if (user.isEmpty() == role.isEmpty()) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD, "subject must be set: a user or a role", Map.of("field", "subject"));
        }
        return role.isEmpty() ? Subject.user(user) : Subject.role(role);
    }

    public static Quota toProto(io.mq.core.access.Quota quota) {
        Quota.Builder message = Quota.newBuilder();
        quota.bounds().forEach((bound, max) -> message.setField(field(bound), max));
        return (quota.subject().kind() == Subject.Kind.USER
                        ? message.setUser(quota.subject().name())
                        : message.setRole(quota.subject().name()))
                .build();
    }

    public static io.mq.core.access.Quota quota(Quota quota) {
        Map<QuotaLimit, Long> bounds = Arrays.stream(QuotaLimit.values())
                .filter(bound -> quota.hasField(field(bound)))
                .collect(Collectors.toMap(bound -> bound, bound -> (Long) quota.getField(field(bound))));
        return new io.mq.core.access.Quota(subject(quota.getUser(), quota.getRole()), bounds);
    }

    private static FieldDescriptor field(QuotaLimit bound) {
        int number = switch (bound) {
            case PUBLISH_BYTES -> Quota.PUBLISH_BYTES_FIELD_NUMBER;
            case CONSUME_BYTES -> Quota.CONSUME_BYTES_FIELD_NUMBER;
            case PUBLISH_MESSAGES -> Quota.PUBLISH_MESSAGES_FIELD_NUMBER;
            case CONSUME_MESSAGES -> Quota.CONSUME_MESSAGES_FIELD_NUMBER;
            case CONNECTIONS -> Quota.CONNECTIONS_FIELD_NUMBER;
            case TOPICS -> Quota.TOPICS_FIELD_NUMBER;
        };
        return Quota.getDescriptor().findFieldByNumber(number);
    }

    public static Permission permission(AccessRule rule) {
        return Permission.of(rule.getOperationsList(), rule.getResource());
    }

    public static Token toProto(AccessToken token) {
        Token.Builder message = Token.newBuilder()
                .setId(token.id())
                .setOwner(token.owner())
                .setLabel(token.label())
                .setCreatedBy(token.creator().orElse(""))
                .setSession(token.isSession())
                .setCreatedAt(Times.toProto(token.createdAt()));
        token.end().ifPresent(end -> message.setExpiresAt(Times.toProto(end)));
        token.limits().forEach(limit -> message.addLimits(limit.toString()));
        return message.build();
    }

    public static CreateTokenResponse toProto(NewToken created) {
        return CreateTokenResponse.newBuilder()
                .setSecret(created.secret())
                .setToken(toProto(created.token()))
                .build();
    }

    public static ExplainAccessResponse toProto(AccessExplanation decision) {
        ExplainAccessResponse.Builder message =
                ExplainAccessResponse.newBuilder().setAllowed(decision.isAllowed());
        decision.rule().ifPresent(rule -> message.setRule(toProto(rule)));
        decision.note().ifPresent(message::setNote);
        return message.build();
    }

    public static ListAuditEventsResponse toProto(List<Audit.Event> events) {
        ListAuditEventsResponse.Builder message = ListAuditEventsResponse.newBuilder();
        events.forEach(event -> message.addEventsBuilder()
                .setTime(Times.toProto(event.time()))
                .setUser(event.user())
                .setAddress(event.address())
                .setAction(event.action())
                .setObject(event.object())
                .setOutcome(event.outcome().text())
                .setDetail(event.detail()));
        return message.build();
    }
}
