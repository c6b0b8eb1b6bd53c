package io.mq.core.session.auth;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessToken;
import io.mq.core.error.BrokerException;
import io.mq.core.session.auth.AuthorizationHeader.Basic;
import io.mq.core.session.auth.AuthorizationHeader.Bearer;

/**
 * Who a refused caller claimed to be, for the audit log. Names only users and tokens that mq stores, because any other
 * text may be a misplaced password.
 *
 * @param user empty if unknown
 * @param object the token, or empty
 */
public record Claim(String user, String object) {

    public static final Claim UNKNOWN = new Claim("", "");

    public static Claim ofUser(String name, AccessPolicy policy) {
        return policy.user(name).map(user -> new Claim(user.name(), "")).orElse(UNKNOWN);
    }

    public static Claim ofHeader(String header, AccessPolicy policy) {
        AuthorizationHeader parsed;
        try {
            parsed = AuthorizationHeader.parse(header);
        } catch (BrokerException e) {
            return UNKNOWN;
        }
        return switch (parsed) {
            case Basic basic -> ofUser(basic.user(), policy);
            case Bearer bearer ->
                policy.tokenByHash(AccessToken.hash(bearer.token()))
                        .map(token -> new Claim(token.owner(), "token " + token.id()))
                        .orElse(UNKNOWN);
        };
    }
}
