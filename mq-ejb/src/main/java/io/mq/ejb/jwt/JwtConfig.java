package io.mq.ejb.jwt;

import io.mq.core.config.Configuration;
import io.mq.core.config.JwtSettings;
import io.mq.core.config.RoleMapping;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * The values of {@link JwtSettings}.
 *
 * @param keys empty if the keys and the provider's endpoints are found by discovery
 */
record JwtConfig(
        Optional<URI> keys,
        String issuer,
        String clientId,
        List<String> scopes,
        String audience,
        String userClaim,
        String rolesClaim,
        RoleMapping roles) {

    private static final Logger LOG = System.getLogger(JwtConfig.class.getName());

    /**
     * Reads the JWT settings. Returns empty if JWT authentication is not configured.
     *
     * @throws StartupException if the issuer is missing, or if discovery needs it and it is no suitable URL
     */
    static Optional<JwtConfig> from(Configuration configuration) {
        Optional<URI> keys = configuration.get(JwtSettings.KEYS);
        String issuer = configuration.get(JwtSettings.ISSUER);
        RoleMapping roles = configuration.get(JwtSettings.ROLES);
        if (issuer.isEmpty()) {
            if (keys.isEmpty() && roles.byProviderRole().isEmpty()) {
                return Optional.empty();
            }
            throw bad("%s is missing: it is required with %s, to identify the provider's tokens"
                    .formatted(
                            JwtSettings.ISSUER.key(), (keys.isPresent() ? JwtSettings.KEYS : JwtSettings.ROLES).key()));
        }
        if (keys.isEmpty() && !Discovery.isPossible(issuer)) {
            throw bad("%s=%s is not an https URL without a query; use the iss claim of the provider's tokens, or set %s"
                    .formatted(JwtSettings.ISSUER.key(), issuer, JwtSettings.KEYS.key()));
        }
        if (roles.byProviderRole().isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "The provider's roles grant nothing, because mq.access.jwt.roles maps none. List pairs such as mq-admins=admin");
        }
        String clientId = configuration.get(JwtSettings.CLIENT_ID);
        String audience = configuration.get(JwtSettings.AUDIENCE);
        return Optional.of(new JwtConfig(
                keys,
                issuer,
                clientId,
                configuration.get(JwtSettings.SCOPES),
                audience.isEmpty() ? clientId : audience,
                configuration.get(JwtSettings.USER_CLAIM),
                configuration.get(JwtSettings.ROLES_CLAIM),
                roles));
    }

    private static StartupException bad(String text) {
        return new StartupException(StartupFailure.BAD_CONFIGURATION, text);
    }
}
