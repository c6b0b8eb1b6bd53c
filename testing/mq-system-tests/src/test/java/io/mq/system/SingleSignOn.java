package io.mq.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKey.OutputControlLevel;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** Issues JWTs that are signed with a test key. This class uses a different JWT library than the server does. */
public final class SingleSignOn {

    private static final String AUDIENCE = "mq";

    private final String issuer;
    private final PublicJsonWebKey key;

    SingleSignOn() throws JoseException {
        this("https://sso.invalid");
    }

    public SingleSignOn(String issuer) throws JoseException {
        this.issuer = issuer;
        key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        key.setKeyId("key");
    }

    public String publicKeys() {
        return new JsonWebKeySet(key).toJson(OutputControlLevel.PUBLIC_ONLY);
    }

    /** Writes the public key to the file, and returns the settings that make a server accept this issuer's tokens. */
    Map<String, String> publishTo(Path file) throws IOException {
        Files.writeString(file, publicKeys());
        return Map.of(
                "mq.access.jwt.keys",
                file.toString(),
                "mq.access.jwt.issuer",
                issuer,
                "mq.access.jwt.roles",
                "viewer=viewer",
                "mq.access.jwt.audience",
                AUDIENCE);
    }

    public String token(String user, String... roles) throws JoseException {
        JwtClaims claims = new JwtClaims();
        claims.setIssuer(issuer);
        claims.setAudience(AUDIENCE);
        claims.setSubject(user);
        claims.setStringListClaim("roles", roles);
        claims.setExpirationTimeMinutesInTheFuture(10);
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);
        signature.setKey(key.getPrivateKey());
        signature.setKeyIdHeaderValue(key.getKeyId());
        return signature.getCompactSerialization();
    }
}
