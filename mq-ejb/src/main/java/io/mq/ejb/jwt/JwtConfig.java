package io.mq.ejb.jwt;

import io.mq.core.config.Configuration;
import io.mq.core.config.JwtSettings;
import io.mq.core.config.Setting;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.net.URI;
import java.util.Optional;

/**
 * The JWT settings: the location of the signing keys, the required issuer and audience, and the claims that hold the
 * user and the roles.
 */
record JwtConfig(URI keys, String issuer, String audience, String userClaim, String rolesClaim) {

    /**
     * Reads the JWT settings. Returns empty if JWT authentication is not configured.
     *
     * @throws StartupException if the issuer or audience is missing, since tokens for other services would then be
     *     accepted
     */
    static Optional<JwtConfig> from(Configuration configuration) {
        return configuration
                .get(JwtSettings.KEYS)
                .map(keys -> new JwtConfig(
                        keys,
                        required(configuration, JwtSettings.ISSUER),
                        required(configuration, JwtSettings.AUDIENCE),
                        configuration.get(JwtSettings.USER_CLAIM),
                        configuration.get(JwtSettings.ROLES_CLAIM)));
    }

    private static String required(Configuration configuration, Setting<String> setting) {
        String text = configuration.get(setting);
        if (text.isEmpty()) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "%s is missing: it is required with %s, to identify the tokens that are issued for mq"
                            .formatted(setting.key(), JwtSettings.KEYS.key()));
        }
        return text;
    }
}
