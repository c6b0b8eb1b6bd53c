package io.mq.core.plan;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Sha256;
import io.mq.core.plan.Effect.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a destructive action would do. A call that carries a plan's {@link #token} runs only if the action applies to
 * the same things, and no kind of effect has grown.
 *
 * <p>Counts in a busy topic always grow. The plan in a refusal therefore says that the topic is in use, and accepts
 * further growth of those counts.
 *
 * <p>Immutable.
 */
public final class Plan {

    /** The kinds that grow together while producers and consumers run. */
    private static final Set<Kind> TRAFFIC = EnumSet.of(
            Kind.MESSAGES, Kind.SCHEDULED, Kind.UNREAD, Kind.UNSETTLED, Kind.REPEATED, Kind.HIDDEN_GROUPS, Kind.REACH);

    /** The kinds whose {@linkplain Effect#reach reach} matters. */
    private static final Set<Kind> LOSSES = EnumSet.of(Kind.MESSAGES, Kind.UNREAD, Kind.UNSETTLED);

    /** Keeps a refusal within gRPC's limit for metadata. */
    private static final int REFUSAL_CHARS_MAX = 1000;

    private final List<Effect> effects;
    private final PlanToken token;

    private Plan(List<Effect> effects, PlanToken token) {
        this.effects = List.copyOf(effects);
        this.token = token;
    }

    /**
     * Creates a plan without the effects whose count is 0. A plan with nothing but notes has no effects.
     *
     * @param subject the action and all that identifies what it applies to, as values with a stable text
     * @param bound a URL-safe text with which the action restricts itself to the messages that exist now, or empty
     */
    public static Plan of(Stream<?> subject, List<Effect> effects, String bound) {
        List<Effect> counted = effects.stream().filter(each -> each.count() > 0).toList();
        Map<Kind, Long> totals = new EnumMap<>(Kind.class);
        counted.forEach(each -> totals.merge(each.kind(), each.count(), Long::sum));
        totals.remove(Kind.NOTE);
        if (LOSSES.stream().noneMatch(totals::containsKey)) {
            totals.remove(Kind.REACH);
        }
        List<Effect> shown =
                counted.stream().filter(each -> each.kind() != Kind.REACH).toList();
        return new Plan(totals.isEmpty() ? List.of() : shown, new PlanToken(fingerprint(subject), totals, bound));
    }

    private static long fingerprint(Stream<?> subject) {
        MessageDigest digest = Sha256.newDigest();
        subject.forEach(part -> digest.update((part + "\0").getBytes(StandardCharsets.UTF_8)));
        return ByteBuffer.wrap(digest.digest()).getLong();
    }

    public List<Effect> effects() {
        return effects;
    }

    /** Returns the opaque, URL-safe text that confirms this plan. */
    public String token() {
        return token.encode();
    }

    boolean isWithin(PlanToken shown) {
        return token.fingerprint() == shown.fingerprint() && grownSince(shown).isEmpty();
    }

    private Set<Kind> grownSince(PlanToken shown) {
        return token.limits().keySet().stream()
                .filter(kind -> !shown.accepts(kind, token.limits().get(kind)))
                .collect(Collectors.toSet());
    }

    /** Returns the error that offers this plan in place of an outdated one. */
    BrokerException refusal() {
        String sentences = effects.isEmpty()
                ? "It has no effect."
                : effects.stream().map(Effect::text).collect(Collectors.joining(" "));
        String encoded = token();
        return BrokerException.of(
                        Reason.PLAN_CHANGED,
                        "nothing was changed, because the request would now do more than its plan, or something else; review and confirm the new plan: "
                                + (sentences.length() <= REFUSAL_CHARS_MAX
                                        ? sentences
                                        : sentences.substring(0, REFUSAL_CHARS_MAX) + "..."),
                        encoded.length() <= REFUSAL_CHARS_MAX ? Map.of("plan", encoded) : Map.of())
                .withDetail(this);
    }

    Plan acceptingGrowthSince(PlanToken shown) {
        if (token.fingerprint() != shown.fingerprint()) {
            return this;
        }
        Set<Kind> grown = grownSince(shown);
        Map<Kind, Long> limits = new EnumMap<>(Kind.class);
        limits.putAll(token.limits());
        List<Effect> all = new ArrayList<>(effects);
        if (TRAFFIC.stream().anyMatch(kind -> grown.contains(kind) || shown.isUnlimited(kind))) {
            TRAFFIC.forEach(kind -> limits.put(kind, PlanToken.UNLIMITED));
            all.add(new Effect(
                    Kind.IN_USE, 1, "Messages keep flowing. This also applies to all that flow until you confirm."));
        }
        if (grown.contains(Kind.DEAD_LETTERS) || shown.isUnlimited(Kind.DEAD_LETTERS)) {
            limits.put(Kind.DEAD_LETTERS, PlanToken.UNLIMITED);
            all.add(new Effect(
                    Kind.IN_USE, 1, "Jobs keep failing. This also applies to all that die until you confirm."));
        }
        return new Plan(all, new PlanToken(token.fingerprint(), limits, token.bound()));
    }
}
