package io.mq.cli.command;

import io.mq.cli.shell.Resources;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "completion", description = "Print a shell completion script.")
public final class CompletionCommand implements Runnable {

    private final CliInvocation call;

    @Parameters(paramLabel = "bash|zsh|fish")
    private String shell;

    public CompletionCommand(CliInvocation call) {
        this.call = call;
    }

    @Override
    public void run() {
        OptionValues.require(shell.matches("(?i)bash|zsh|fish"), "the shell must be bash, zsh or fish");
        call.shell().out().text(Resources.text("completion/mq." + shell.toLowerCase(Locale.ROOT)));
    }
}
