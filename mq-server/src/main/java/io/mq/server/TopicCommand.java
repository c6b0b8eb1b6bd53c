package io.mq.server;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The command for topics, by the REST API of a running node. */
@Command(
        name = "topic",
        description = "Shreds a topic, through any node.",
        optionListHeading = "%nOptions:%n",
        commandListHeading = "%nCommands:%n",
        footer = {"", "Exit status: 0 done, 1 refused or failed, 2 bad option."},
        customSynopsis = "mq topic [OPTIONS] COMMAND",
        sortOptions = false)
final class TopicCommand {

    @Mixin
    private RestClient rest;

    @Option(names = "--help", usageHelp = true, scope = ScopeType.INHERIT, description = "Show this and exit.")
    private boolean isHelpWanted;

    @Command(
            name = "shred",
            description = "Delete an encrypted topic for good, go on to a spare master key, and tell which keys to"
                    + " destroy so that backups of the topic cannot be read either.")
    int shred(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
        return rest.call("POST", "/topics/" + rest.encoded(name) + "/shred", "");
    }
}
