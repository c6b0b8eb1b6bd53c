package io.mq.cli.node;

import io.mq.cli.shell.Json;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** What mq must remember of a single sign-on provider to renew and revoke tokens. */
record Provider(
        String issuer, String clientId, List<String> scopes, URI tokenEndpoint, Optional<URI> revocationEndpoint) {

    static Provider of(Json saved) {
        return new Provider(
                saved.text("issuer"),
                saved.text("clientId"),
                saved.texts("scopes"),
                URI.create(saved.text("tokenEndpoint")),
                saved.find("revocationEndpoint").map(URI::create));
    }

    Json toJson() {
        return Json.of("issuer", issuer)
                .with("clientId", clientId)
                .with("scopes", scopes)
                .with("tokenEndpoint", tokenEndpoint)
                .with("revocationEndpoint", revocationEndpoint.orElse(null));
    }
}
