package io.mq.core.broker.connection;

import io.mq.core.filter.Filter;
import io.mq.core.message.Bounds;
import io.mq.core.message.Claim;
import io.mq.core.message.Names;
import io.mq.core.message.Packer;
import io.mq.core.message.group.GroupSettings;

/**
 * A validated request for a claim.
 *
 * @param topic the topic of the subscription or temporary destination; empty for a client id
 * @param settings the settings of the group, if the request creates one
 */
public record ClaimRequest(Claim claim, String topic, GroupSettings.Change settings) {

    /** Validates the fields of an {@code AcquireClaim} call, which proto/mq.proto describes. */
    public static ClaimRequest of(
            long connection, long id, Claim.Kind kind, String name, String topic, String selector, int maxAttempts) {
        if (id == 0) {
            throw Bounds.invalid("claim_id", "must be a random number other than 0");
        }
        if (!kind.isSubscription() && !(topic.isEmpty() && selector.isEmpty())) {
            throw Bounds.invalid(topic.isEmpty() ? "selector" : "topic", "is allowed only for a subscription");
        }
        Claim claim = new Claim(id, connection, kind, name(id, kind, name), Claim.State.HELD, 0);
        String filter = selector.isBlank()
                ? ""
                : Filter.parse(Packer.asStored("jms:" + selector)).text();
        return new ClaimRequest(
                claim, kind.hasTopic() ? claim.name() : topic, Destinations.settings(filter, maxAttempts));
    }

    private static String name(long id, Claim.Kind kind, String given) {
        if (kind == Claim.Kind.CLIENT_ID) {
            if (given.isEmpty() || given.length() > Names.CHARS_MAX) {
                throw Bounds.invalid("name", "must be a client id of 1 to %d characters".formatted(Names.CHARS_MAX));
            }
            return Packer.asStored(given);
        }
        if (kind.isShared() || kind.isDurable()) {
            if (Claim.isTemporaryName(given)) {
                throw Bounds.invalid("name", "has the form of a temporary name; choose another");
            }
            return Names.requireValid("name", given, Names.CHARS_MAX);
        }
        if (!given.isEmpty()) {
            throw Bounds.invalid("name", "must be empty for this kind of claim, because the server chooses it");
        }
        return Claim.temporaryName(id);
    }
}
