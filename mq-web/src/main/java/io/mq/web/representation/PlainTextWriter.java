package io.mq.web.representation;

import io.mq.web.representation.AccessJson.AuditEvent;
import io.mq.web.representation.AccessJson.AuditEventList;
import io.mq.web.representation.AccessJson.CreatedToken;
import io.mq.web.representation.AccessJson.Explanation;
import io.mq.web.representation.AccessJson.Me;
import io.mq.web.representation.AccessJson.QuotaJson;
import io.mq.web.representation.AccessJson.QuotaList;
import io.mq.web.representation.AccessJson.RemainingTokens;
import io.mq.web.representation.AccessJson.RuleDetails;
import io.mq.web.representation.AccessJson.RuleList;
import io.mq.web.representation.AccessJson.TokenDetails;
import io.mq.web.representation.AccessJson.TokenList;
import io.mq.web.representation.AccessJson.UserDetails;
import io.mq.web.representation.AccessJson.UserList;
import io.mq.web.representation.ClusterJson.Cluster;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.MessageBodyWriter;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Renders responses as plain text for clients that accept {@code text/plain}. Covers the access control API, the
 * cluster and topic shredding.
 */
@Provider
@Produces(MediaType.TEXT_PLAIN)
public class PlainTextWriter implements MessageBodyWriter<Record> {

    @Override
    public boolean isWriteable(Class<?> type, Type genericType, Annotation[] annotations, MediaType mediaType) {
        return type.getEnclosingClass() == AccessJson.class || type == Cluster.class || type == ShreddedTopic.class;
    }

    @Override
    public void writeTo(
            Record content,
            Class<?> type,
            Type genericType,
            Annotation[] annotations,
            MediaType mediaType,
            MultivaluedMap<String, Object> headers,
            OutputStream out)
            throws IOException {
        out.write(text(content).getBytes(StandardCharsets.UTF_8));
    }

    static String text(Record content) {
        return switch (content) {
            case Cluster cluster -> ClusterTable.text(cluster);
            case ShreddedTopic shredded -> shredded.text();
            case Me me when me.name() == null -> "not authenticated\n";
            case Me me ->
                "%s %s\n".formatted(me.name(), me.roles())
                        + line("Provider roles, none of which is mapped", me.unmappedRoles());
            case UserList list ->
                table(List.of("user", "roles", "password"), list.users(), PlainTextWriter::row)
                        + line("Deleted, and locked out", list.deleted());
            case UserDetails user ->
                text(new UserList(List.of(user), List.of()))
                        + remainingTokens(user)
                        + line("Repeating schedules that the user still owns", user.schedules());
            case RuleList list -> table(List.of("id", "rule"), list.rules(), rule -> List.of(rule.id(), rule.rule()));
            case RuleDetails rule -> text(new RuleList(List.of(rule)));
            case TokenList list ->
                table(
                        List.of("id", "owner", "label", "expires", "good for", "created by"),
                        list.tokens(),
                        PlainTextWriter::row);
            case RemainingTokens remaining ->
                "The user created these tokens for others. They stay valid until you run 'mq access delete-token ID'.\n"
                        + text(new TokenList(remaining.tokens()));
            case QuotaList list ->
                table(
                        List.of(
                                "for",
                                "bytes/s in",
                                "bytes/s out",
                                "messages/s in",
                                "messages/s out",
                                "connections",
                                "topics"),
                        list.quotas(),
                        PlainTextWriter::row);
            case QuotaJson quota -> text(new QuotaList(List.of(quota)));
            case AuditEventList list ->
                table(
                        List.of("time", "user", "address", "action", "object", "outcome", "detail"),
                        list.events(),
                        PlainTextWriter::row);
            case CreatedToken created ->
                "%s\n%n%s".formatted(created.secret(), text(new TokenList(List.of(created.token()))));
            default -> explanation((Explanation) content);
        };
    }

    private static String explanation(Explanation why) {
        String rule = why.rule() == null ? "no rule allows it" : why.rule();
        return "%s: %s\n".formatted(why.allowed() ? "allowed" : "not allowed", rule)
                + line("Note", Stream.ofNullable(why.note()).toList());
    }

    private static String line(String title, List<String> items) {
        return items == null || items.isEmpty() ? "" : "%s: %s\n".formatted(title, printable(String.join(", ", items)));
    }

    private static String remainingTokens(UserDetails user) {
        return user.tokens() == null || user.tokens().isEmpty()
                ? ""
                : "\nThese tokens stay valid. If the old password was stolen, run 'mq user revoke-tokens'.\n"
                        + text(new TokenList(user.tokens()));
    }

    private static <T> String table(List<String> header, List<T> items, Function<T, List<String>> row) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(header);
        items.forEach(item -> rows.add(row.apply(item)));
        return TextTable.of(rows);
    }

    private static List<String> row(UserDetails user) {
        String password = user.hasScram() ? "yes, with SCRAM" : "yes";
        return List.of(user.name(), String.join(", ", user.roles()), user.hasPassword() ? password : "none");
    }

    private static List<String> row(QuotaJson quota) {
        return List.of(
                quota.user() == null ? "role:" + quota.role() : "user:" + quota.user(),
                bound(quota.publishBytes()),
                bound(quota.consumeBytes()),
                bound(quota.publishMessages()),
                bound(quota.consumeMessages()),
                bound(quota.connections()),
                bound(quota.topics()));
    }

    private static String bound(Long max) {
        return Objects.toString(max, "any");
    }

    private static List<String> row(TokenDetails token) {
        return List.of(
                token.id(),
                token.owner(),
                token.label(),
                token.expiresAt() == null ? "never" : token.expiresAt(),
                token.limits().isEmpty() ? "everything" : String.join("; ", token.limits()),
                Objects.toString(token.createdBy(), "unknown"));
    }

    /**
     * Formats an event as a table row, with control characters replaced. Clients supply some of these values, and must
     * not be able to forge a row or control the reader's terminal.
     */
    private static List<String> row(AuditEvent event) {
        return Stream.of(
                        event.time(),
                        event.user(),
                        event.address(),
                        event.action(),
                        event.object(),
                        event.outcome(),
                        event.detail())
                .map(PlainTextWriter::printable)
                .toList();
    }

    private static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }
}
