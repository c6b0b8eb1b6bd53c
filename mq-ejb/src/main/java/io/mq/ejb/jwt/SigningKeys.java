package io.mq.ejb.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.crypto.impl.ECDSA;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.SignedJWT;
import java.util.List;

/**
 * An identity provider's public keys. Each key is used only with algorithms of its own type, regardless of the token's
 * header. A public key is therefore never used as an HMAC secret, and unsigned tokens are never accepted.
 */
record SigningKeys(List<JWK> keys) {

    /** The minimum RSA key size. Shorter keys are not considered secure. */
    private static final int RSA_BITS_MIN = 2048;

    static final SigningKeys NONE = new SigningKeys(List.of());

    /** Selects the keys that are meant for signatures and are strong enough. */
    static SigningKeys of(JWKSet set) {
        return new SigningKeys(set.getKeys().stream()
                .filter(key -> key.getKeyUse() == null || key.getKeyUse().equals(KeyUse.SIGNATURE))
                .filter(key -> key instanceof ECKey || (key instanceof RSAKey rsa && rsa.size() >= RSA_BITS_MIN))
                .toList());
    }

    /** Returns the keys that fit the header's algorithm and, if the header has one, its key id. */
    List<JWK> candidates(JWSHeader header) {
        return keys.stream()
                .filter(key -> supports(key, header.getAlgorithm()))
                .filter(key -> header.getKeyID() == null || header.getKeyID().equals(key.getKeyID()))
                .toList();
    }

    boolean verify(SignedJWT jwt) throws JOSEException {
        for (JWK key : candidates(jwt.getHeader())) {
            if (jwt.verify(verifier(key))) {
                return true;
            }
        }
        return false;
    }

    private static boolean supports(JWK key, JWSAlgorithm algorithm) {
        return (key.getAlgorithm() == null || key.getAlgorithm().equals(algorithm)) && matchesKeyType(key, algorithm);
    }

    private static boolean matchesKeyType(JWK key, JWSAlgorithm algorithm) {
        if (key instanceof RSAKey) {
            return JWSAlgorithm.Family.RSA.contains(algorithm);
        }
        try {
            return key instanceof ECKey ec
                    && ECDSA.resolveAlgorithm(ec.getCurve()).equals(algorithm);
        } catch (JOSEException e) {
            return false;
        }
    }

    private static JWSVerifier verifier(JWK key) throws JOSEException {
        return key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey());
    }
}
