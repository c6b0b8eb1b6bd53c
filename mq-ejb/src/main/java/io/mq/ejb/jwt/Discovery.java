package io.mq.ejb.jwt;

import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import io.mq.core.config.JwtSettings;
import io.mq.core.error.UntrustedText;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Arrays;
import java.util.Optional;

/**
 * Finds a provider's endpoints by OpenID Connect Discovery 1.0. Each load of the keys reads the provider's document
 * first, so the document shares the keys' thread, retries and health report.
 */
final class Discovery implements ResourceRetriever {

    private final String issuer;
    private final ProviderHttp http;

    private volatile Optional<OIDCProviderMetadata> metadata = Optional.empty();

    Discovery(String issuer, ProviderHttp http) {
        this.issuer = issuer;
        this.http = http;
    }

    static boolean isPossible(String issuer) {
        try {
            URI uri = new URI(issuer);
            return JwtSettings.isTamperProof(issuer)
                    && uri.getHost() != null
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    URI document() {
        return URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
    }

    /** Returns the last valid document. */
    Optional<OIDCProviderMetadata> metadata() {
        return metadata;
    }

    /** Reads the document, and returns the JWK set that it names. */
    @Override
    public Resource retrieveResource(URL document) throws IOException {
        OIDCProviderMetadata found = parse(http.retrieveResource(document).getContent());
        if (!found.getIssuer().getValue().equals(issuer)) {
            throw new IOException("the provider calls itself '%s', which must equal mq.access.jwt.issuer"
                    .formatted(UntrustedText.printable(found.getIssuer().getValue())));
        }
        for (URI endpoint : Arrays.asList(
                found.getJWKSetURI(),
                found.getAuthorizationEndpointURI(),
                found.getTokenEndpointURI(),
                found.getRevocationEndpointURI(),
                found.getEndSessionEndpointURI())) {
            if (endpoint != null && !isAcceptable(endpoint)) {
                throw new IOException("the provider's endpoint %s is not an https URL"
                        .formatted(UntrustedText.printable(endpoint.toString())));
            }
        }
        metadata = Optional.of(found);
        return http.retrieveResource(found.getJWKSetURI().toURL());
    }

    private static OIDCProviderMetadata parse(String json) throws IOException {
        try {
            return OIDCProviderMetadata.parse(json);
        } catch (ParseException | IllegalArgumentException e) {
            throw new IOException("not an OpenID Connect configuration: " + UntrustedText.printable(e.getMessage()), e);
        }
    }

    /** Only a provider that is itself on loopback without TLS may name such an endpoint. */
    private boolean isAcceptable(URI endpoint) {
        return endpoint.getHost() != null
                && JwtSettings.isTamperProof(endpoint.toString())
                && (isHttps(endpoint) || !isHttps(document()));
    }

    private static boolean isHttps(URI uri) {
        return "https".equalsIgnoreCase(uri.getScheme());
    }
}
