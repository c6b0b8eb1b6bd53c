package io.mq.testkit.cluster;

import io.mq.testkit.process.AtExit;
import io.mq.testkit.process.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs each node in its own network namespace. A bridge connects the nodes and the clients. Requires Linux, root,
 * {@code ip} and util-linux.
 *
 * <p>The bridge and the clients must be in an {@link IsolatedJvm}. In the machine's namespace, the subnet could shadow
 * a real one, and clients that reconnect after the bridge is deleted would follow the default route.
 *
 * <p>To drop packets, this class sends them to an unused MAC address. They are then lost silently, as with a cut cable.
 * Rejecting them with a route would be less realistic, because the sender would get an error at once.
 */
public final class NamespaceNetwork implements Network {

    private static final String UNUSED_MAC = "02:00:00:00:00:01";
    private static final int BRIDGE_HOST = 254;
    private static final String BRIDGE = "mq-bridge";
    private static final String SUBNET = "10.64.0";

    /**
     * The traffic control (tc) settings of a slow link. A leader under load sends more than this rate, so the packet
     * queue is full most of the time.
     */
    private static final String SLOW = "tbf rate 4mbit burst 32kb latency 400ms";

    private final int nodes;
    private final AtExit cleanup = AtExit.run("network-cleanup", this::close);

    /** The commands that undo the injected faults, oldest first. */
    private final List<String> undo = new ArrayList<>();

    private boolean canSlow;

    private NamespaceNetwork(int nodes) {
        this.nodes = nodes;
    }

    /** Returns whether this process may create network namespaces. */
    public static boolean isPossible() {
        String trial = "mq-trial-" + ProcessHandle.current().pid();
        return IsolatedJvm.isPossible()
                && Programs.tryRun("ip netns add " + trial)
                && Programs.tryRun("ip netns del " + trial);
    }

    /**
     * Creates the bridge and the namespaces.
     *
     * @throws IOException if a step fails; the earlier steps are then undone
     * @throws IllegalStateException if this is not an {@link IsolatedJvm}
     */
    public static NamespaceNetwork open(int nodes) throws IOException {
        if (!IsolatedJvm.isCurrent()) {
            throw new IllegalStateException("test traffic could leave the machine; run the clients in an IsolatedJvm");
        }
        NamespaceNetwork network = new NamespaceNetwork(nodes);
        try {
            network.create();
        } catch (IOException e) {
            network.close();
            throw e;
        }
        return network;
    }

    private void create() throws IOException {
        Programs.run("ip link add %s type bridge".formatted(BRIDGE));
        Programs.run("ip addr add %s.%d/24 dev %s".formatted(SUBNET, BRIDGE_HOST, BRIDGE));
        Programs.run("ip link set %s up".formatted(BRIDGE));
        for (int node = 0; node < nodes; node++) {
            String namespace = namespace(node);
            Programs.run("ip netns add " + namespace);
            Programs.run("ip link add %s type veth peer name eth0 netns %s".formatted(veth(node), namespace));
            Programs.run("ip link set %s master %s up".formatted(veth(node), BRIDGE));
            Programs.run("ip -n %s addr add %s/24 dev eth0".formatted(namespace, host(node)));
            Programs.run("ip -n %s link set lo up".formatted(namespace));
            Programs.run("ip -n %s link set eth0 up".formatted(namespace));
        }
        canSlow = Programs.tryRun("tc -n %s qdisc add dev eth0 root %s".formatted(namespace(0), SLOW))
                && Programs.tryRun("tc -n %s qdisc del dev eth0 root".formatted(namespace(0)));
    }

    /** Namespace names are shared by the whole machine, so they include the process id. */
    private String namespace(int node) {
        return "mq-%d-n%d".formatted(ProcessHandle.current().pid(), node + 1);
    }

    /** Returns the name of the virtual Ethernet (veth) interface that connects the bridge to a node. */
    private String veth(int node) {
        return "mq-n" + (node + 1);
    }

    @Override
    public String host(int node) {
        return "%s.%d".formatted(SUBNET, node + 1);
    }

    @Override
    public List<String> commandPrefix(int node) {
        return List.of("ip", "netns", "exec", namespace(node));
    }

    @Override
    public boolean canCut() {
        return true;
    }

    @Override
    public boolean canSlow() {
        return canSlow;
    }

    @Override
    public void drop(int from, int to) throws IOException {
        String neighbour = "ip -n %s neigh %%s %s dev eth0".formatted(namespace(from), host(to));
        undo.add(neighbour.formatted("del"));
        Programs.run(neighbour.formatted("replace") + " lladdr " + UNUSED_MAC + " nud permanent");
    }

    @Override
    public void isolate(int node) throws IOException {
        undo.add("ip link set %s master %s".formatted(veth(node), BRIDGE));
        Programs.run("ip link set %s nomaster".formatted(veth(node)));
    }

    @Override
    public void slow(int node) throws IOException {
        undo.add("tc -n %s qdisc del dev eth0 root".formatted(namespace(node)));
        Programs.run("tc -n %s qdisc add dev eth0 root %s".formatted(namespace(node), SLOW));
    }

    @Override
    public void repair() throws IOException {
        while (!undo.isEmpty()) {
            Programs.run(undo.removeLast());
        }
    }

    @Override
    public void close() {
        for (int node = 0; node < nodes; node++) {
            Programs.tryRun("ip link del " + veth(node));
            Programs.tryRun("ip netns del " + namespace(node));
        }
        Programs.tryRun("ip link del " + BRIDGE);
        cleanup.close();
    }
}
