package io.mq.cluster.jgroups;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jgroups.Address;
import org.jgroups.PhysicalAddress;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCPPING;
import org.jgroups.util.Responses;
import org.jgroups.util.Util;

/**
 * Discovery from a list of seeds that follows changes in DNS. JGroups stops looking up the names once all of them
 * resolve, even to the previous address of a seed. Public because JGroups instantiates it.
 */
public final class SeedDiscovery extends TCPPING {

    /** Keeps an unresponsive name server from occupying more than one thread. */
    private final AtomicBoolean isResolving = new AtomicBoolean();

    public SeedDiscovery() {
        id = ClassConfigurator.getProtocolId(TCPPING.class);
    }

    @Override
    public void init() throws Exception {
        super.init();
        // Turn off the superclass's repeated lookups, which delay its requests to the other seeds.
        unresolved_hosts.clear();
    }

    @Override
    public void findMembers(List<Address> wanted, boolean isInitial, Responses responses) {
        super.findMembers(wanted, isInitial, responses);
        timer.execute(this::resolveSeeds, true);
    }

    private void resolveSeeds() {
        if (!isResolving.compareAndSet(false, true)) {
            return;
        }
        try {
            List<PhysicalAddress> seeds = new ArrayList<>();
            Util.parseCommaDelimitedHostsInto(
                    seeds, new ArrayList<>(), initial_hosts_str, default_port, port_range, stack_type);
            seeds.forEach(dynamic_hosts::addIfAbsent);
        } finally {
            isResolving.set(false);
        }
    }
}
