package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.command.CliInvocation;
import io.mq.cli.shell.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

class HelpPageTest {

    static Stream<CommandSpec> commands() {
        Shell shell = Shell.ofProcess();
        return withAllBelow(
                CommandTree.of(new CliInvocation(shell), shell, List.of()).getCommandSpec());
    }

    private static Stream<CommandSpec> withAllBelow(CommandSpec command) {
        return Stream.concat(
                Stream.of(command), CommandTree.subcommandsOf(command).stream().flatMap(HelpPageTest::withAllBelow));
    }

    @Test
    void helpStartsWithThreeExamplesAndWrapsAtEightyColumns(@TempDir Path home) {
        assertThat(commands().map(CommandSpec::qualifiedName))
                .hasSizeGreaterThan(60)
                .allSatisfy(name -> {
                    String help = TestShell.in(home, "")
                            .run(name.substring("mq".length()) + " --help")
                            .ok();

                    assertThat(help).containsPattern("\\AExamples:\n(  .*mq .*\n){3}\nUsage: " + name);
                    assertThat(help.lines().skip(4)).allMatch(line -> line.length() <= 80);
                });
    }

    @Test
    void eachCommandHasAnExampleInTheReference() {
        assertThat(commands()
                        .filter(command ->
                                !command.usageMessage().description()[0].startsWith("The same as")))
                .allSatisfy(
                        command -> assertThat(HelpPage.examples(command).get(0)).contains(HelpPage.shortForm(command)));
    }
}
