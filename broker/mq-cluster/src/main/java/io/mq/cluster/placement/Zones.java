package io.mq.cluster.placement;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * The failure domains of the nodes. A node whose zone is missing or empty shares a zone with no other node.
 *
 * @param byNode the zone of each node
 */
public record Zones(Map<String, String> byNode) {

    public static final Zones NONE = new Zones(Map.of());

    public Zones {
        byNode = Map.copyOf(byNode);
    }

    /** Returns the zone that has more than half of the voters. Empty for a single voter, which cannot be spread. */
    public Optional<String> findMajority(Collection<String> voters) {
        return voters.stream()
                .filter(node -> voters.size() > 1 && 1 + neighbours(node, voters) > voters.size() / 2)
                .findFirst()
                .map(byNode::get);
    }

    /** Counts the voters in the zone of {@code node}, apart from that node. */
    long neighbours(String node, Collection<String> voters) {
        String zone = byNode.getOrDefault(node, "");
        return voters.stream()
                .filter(other -> !zone.isEmpty() && !other.equals(node) && zone.equals(byNode.get(other)))
                .count();
    }
}
