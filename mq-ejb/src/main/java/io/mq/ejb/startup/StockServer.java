package io.mq.ejb.startup;

import io.mq.core.access.SignIn;
import io.mq.core.config.AccessSettings;
import io.mq.core.config.ClusterSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.net.URI;
import java.util.Optional;

/** Checks the settings of a node that is deployed to a stock server, whose HTTP listeners mq does not know. */
final class StockServer {

    private StockServer() {}

    /** @throws StartupException if the other nodes could not forward REST requests to this node */
    static void requireUrlInCluster(Configuration configuration) {
        if (configuration.get(ClusterSettings.ADDR).isPresent()
                && configuration.get(NodeSettings.HTTP_URL).isEmpty()) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "a cluster node on a stock server needs mq.http-url; set it to the URL at which the other nodes reach this deployment, such as https://node1:8181/mq");
        }
    }

    static Optional<String> warning(Configuration configuration) {
        if (configuration.signIn().isEmpty()) {
            return Optional.of(
                    "REST and the console serve only clients on this machine, with full access, and no requests from other nodes: run 'mq secure', or set mq.access.sign-in");
        }
        if (configuration.get(AccessSettings.SIGN_IN) != SignIn.REQUIRED) {
            return Optional.of(
                    "Anyone who can reach this server's HTTP listeners can read, write and delete everything: run 'mq secure', or require authentication with mq.access.sign-in=required");
        }
        return configuration
                .get(NodeSettings.HTTP_URL)
                .map(URI::create)
                .filter(url -> url.getScheme().equals("http"))
                .map(
                        "Other nodes forward REST requests to %s unencrypted, with the callers' credentials: set mq.http-url to an https URL"
                                ::formatted);
    }
}
