package io.mq.cluster.jgroups;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.protocols.pbcast.GMS;

/**
 * Orders a merged view by the size of its parts, where JGroups would pick the first part at random. The order decides
 * node id conflicts, so a copy of a node that started in isolation cannot displace the original in the running cluster.
 */
final class LargestViewFirst extends GMS.DefaultMembershipPolicy {

    @Override
    public List<Address> getNewMembership(Collection<Collection<Address>> parts) {
        return new ArrayList<>(parts.stream()
                .filter(part -> !part.isEmpty())
                .sorted(Comparator.<Collection<Address>>comparingInt(part -> -part.size())
                        .thenComparing(part -> part.iterator().next()))
                .flatMap(Collection::stream)
                .distinct()
                .toList());
    }
}
