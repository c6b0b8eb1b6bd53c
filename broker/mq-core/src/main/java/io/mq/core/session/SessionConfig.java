package io.mq.core.session;

import io.mq.core.access.SignIn;
import io.mq.core.config.AccessSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.TrustedProxies;
import io.mq.core.session.auth.CertificateUsers;

/** The authentication settings of a node. */
public record SessionConfig(
        SignIn signIn, CertificateUsers certificateUsers, TrustedProxies proxies, boolean hasScram) {

    public static SessionConfig from(Configuration configuration) {
        return new SessionConfig(
                configuration.get(AccessSettings.SIGN_IN),
                CertificateUsers.valueOf(configuration.get(AccessSettings.CERTIFICATE_USER)),
                configuration.get(AccessSettings.TRUSTED_PROXIES),
                configuration.get(AccessSettings.SCRAM));
    }
}
