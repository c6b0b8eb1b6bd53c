package io.mq.core.broker.client;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The client connections of a cluster.
 *
 * @param silentNodes the nodes that did not answer, whose connections and traffic are missing
 */
public record ClientListing(List<ClientDescription> clients, List<String> silentNodes) {

    /** Combines the reports of the nodes, by node id, so that each connection appears once. */
    public static ClientListing of(Map<String, List<ClientDescription>> reports, List<String> nodes) {
        Map<String, ClientDescription> clients = new HashMap<>();
        List<ClientDescription> forwarded = new ArrayList<>();
        reports.forEach((node, report) -> {
            for (ClientDescription part : report) {
                if (part.info().node().equals(node)) {
                    clients.put(part.info().id(), part);
                } else {
                    forwarded.add(part);
                }
            }
        });
        for (ClientDescription part : forwarded) {
            // A gRPC connection is open only while its own node reports it.
            if (part.info().protocol() == ClientInfo.Protocol.REST
                    || clients.containsKey(part.info().id())) {
                clients.merge(part.info().id(), part, ClientDescription::plus);
            }
        }
        return new ClientListing(
                List.copyOf(clients.values()),
                nodes.stream().filter(node -> !reports.containsKey(node)).toList());
    }

    /** @throws BrokerException if no node that answered has the connection */
    public ClientDescription require(String id) {
        return clients.stream()
                .filter(client -> client.info().id().equals(id))
                .findFirst()
                .orElseThrow(() -> missing(id));
    }

    private BrokerException missing(String id) {
        return BrokerException.of(
                Reason.CLIENT_NOT_FOUND,
                silentNodes.isEmpty()
                        ? "connection '%s' is not open; list the connections, because a client gets a new id when it reconnects"
                                .formatted(id)
                        : "connection '%s' was not found, but may still be open on a node that did not answer (%s); retry, or ask that node"
                                .formatted(id, String.join(", ", silentNodes)));
    }
}
