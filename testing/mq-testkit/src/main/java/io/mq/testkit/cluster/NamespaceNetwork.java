package io.mq.testkit.cluster;

import io.mq.testkit.process.AtExit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs each node in its own network namespace. A bridge connects the nodes and the clients. Requires Linux, root and
 * {@code ip}. All namespace and bridge names include this process's id.
 *
 * <p>To drop packets, this class sends them to an unused MAC address. They are then lost silently, as with a cut cable.
 * Rejecting them with a route would be less realistic, because the sender would get an error at once.
 */
public final class NamespaceNetwork implements Network {

    private static final String UNUSED_MAC = "02:00:00:00:00:01";
    private static final int BRIDGE_HOST = 254;

    /**
     * The lowest value of x in the subnet 10.x.y.0/24. Both x and y are derived from the process id, so that parallel
     * runs do not collide.
     */
    private static final int SECOND_OCTET_MIN = 64;

    /**
     * The traffic control (tc) settings of a slow link. A leader under load sends more than this rate, so the packet
     * queue is full most of the time.
     */
    private static final String SLOW = "tbf rate 4mbit burst 32kb latency 400ms";

    private final long pid = ProcessHandle.current().pid();
    private final String subnet = "10.%d.%d".formatted(SECOND_OCTET_MIN + pid / 256 % 64, pid % 256);
    private final String bridge = "mqb" + pid;
    private final int nodes;
    private final AtExit cleanup = AtExit.run("network-cleanup", this::removeAtExit);

    /** The commands that undo the injected faults, oldest first. */
    private final List<String> undo = new ArrayList<>();

    private boolean canSlow;

    private NamespaceNetwork(int nodes) {
        this.nodes = nodes;
    }

    /** Returns whether this process may create network namespaces. */
    public static boolean isPossible() {
        String trial = "mq-trial-" + ProcessHandle.current().pid();
        return Programs.tryRun("ip netns add " + trial) && Programs.tryRun("ip netns del " + trial);
    }

    /**
     * Creates the bridge and the namespaces.
     *
     * @throws IOException if a step fails; the earlier steps are then undone
     */
    public static NamespaceNetwork open(int nodes) throws IOException {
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
        Programs.run("ip link add %s type bridge".formatted(bridge));
        Programs.run("ip addr add %s.%d/24 dev %s".formatted(subnet, BRIDGE_HOST, bridge));
        Programs.run("ip link set %s up".formatted(bridge));
        for (int node = 0; node < nodes; node++) {
            String namespace = namespace(node);
            Programs.run("ip netns add " + namespace);
            Programs.run("ip link add %s type veth peer name eth0 netns %s".formatted(veth(node), namespace));
            Programs.run("ip link set %s master %s up".formatted(veth(node), bridge));
            Programs.run("ip -n %s addr add %s/24 dev eth0".formatted(namespace, host(node)));
            Programs.run("ip -n %s link set lo up".formatted(namespace));
            Programs.run("ip -n %s link set eth0 up".formatted(namespace));
        }
        canSlow = Programs.tryRun("tc -n %s qdisc add dev eth0 root %s".formatted(namespace(0), SLOW))
                && Programs.tryRun("tc -n %s qdisc del dev eth0 root".formatted(namespace(0)));
    }

    private String namespace(int node) {
        return "mq-%d-n%d".formatted(pid, node + 1);
    }

    /** Returns the name of the virtual Ethernet (veth) interface that connects the bridge to a node. */
    private String veth(int node) {
        return "mqv%dn%d".formatted(pid, node + 1);
    }

    @Override
    public String host(int node) {
        return "%s.%d".formatted(subnet, node + 1);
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
        undo.add("ip link set %s master %s".formatted(veth(node), bridge));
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
            Programs.run(undo.remove(undo.size() - 1));
        }
    }

    @Override
    public void close() {
        removeNamespaces();
        Programs.tryRun("ip link del " + bridge);
        cleanup.close();
    }

    /**
     * Keeps the bridge until this JVM has ended. Without the bridge's route, clients that are still reconnecting would
     * send their requests to the machine's real network.
     */
    private void removeAtExit() {
        removeNamespaces();
        try {
            // The end of the JVM closes the shell's standard input.
            new ProcessBuilder("sh", "-c", "read _; ip link del " + bridge).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void removeNamespaces() {
        for (int node = 0; node < nodes; node++) {
            Programs.tryRun("ip link del " + veth(node));
            Programs.tryRun("ip netns del " + namespace(node));
        }
    }
}
