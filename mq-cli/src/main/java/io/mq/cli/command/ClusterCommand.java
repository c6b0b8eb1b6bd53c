package io.mq.cli.command;

import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "cluster",
        description = "Look at a running cluster, or change it, through any of its nodes.",
        footer = "'mq cluster dev [--secure] [DIR]' starts three nodes on this machine, to try it out.")
public record ClusterCommand(Call call) {

    @Command(
            name = "describe",
            aliases = {"info", "status", "list", "ls"},
            description = "Show nodes, their disks and problems, leaders, replicas and their lag.")
    void describe() {
        call.relay("GET", Route.of("cluster"), null);
    }

    @Command(
            name = "drain",
            description = "Have a node lead nothing, so that it can be stopped, until it is resumed or started again.")
    void drain(@Parameters(paramLabel = "NODE") String node) {
        call.confirmTarget("Drain node '" + node + "'");
        call.relay("POST", Route.of("cluster", "nodes", node, "drain"), null);
    }

    @Command(name = "resume", description = "Let a drained node lead again.")
    void resume(@Parameters(paramLabel = "NODE") String node) {
        call.relay("POST", Route.of("cluster", "nodes", node, "resume"), null);
    }

    @Command(name = "remove", description = "Take a node out of the cluster for good, whether it is there or lost.")
    void remove(@Parameters(paramLabel = "NODE") String node) {
        call.confirmTarget("Remove node '" + node + "'");
        call.relay("DELETE", Route.of("cluster", "nodes", node), null);
    }

    @Command(name = "transfer", description = "Have a node lead a shard.")
    void transfer(@Parameters(paramLabel = "SHARD") String shard, @Parameters(paramLabel = "NODE") String node) {
        call.confirmTarget("Have node '%s' lead '%s'".formatted(node, shard));
        call.relay("PUT", Route.of("cluster", "shards", shard, "leader"), Json.of("nodeId", node));
    }

    @Command(
            name = "upgrade",
            description = "End the upgrade to a new version: from now on, nodes cannot go back to the one before.")
    void upgrade() {
        call.confirmTarget("End the upgrade");
        call.relay("POST", Route.of("cluster", "upgrade"), null);
    }
}
