package io.mq.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.config.Setting;
import io.mq.core.config.Settings;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class ServerCommandTest {

    private static final String HELP =
            ServerCommand.commandLine(new SettingOptions(Settings.options())).getUsageMessage();

    private final SettingOptions settings = new SettingOptions(Settings.options());
    private final CommandLine command = ServerCommand.commandLine(settings);

    private static List<Setting<?>> settings() {
        return Settings.all();
    }

    @ParameterizedTest
    @MethodSource("settings")
    void helpListsAnOptionForEverySetting(Setting<?> setting) {
        assertThat(HELP.lines().map(String::strip)).anyMatch(line -> line.startsWith(setting.option() + "="));
    }

    @Test
    void optionIsPassedToApplicationAsSystemProperty() {
        System.clearProperty("mq.limits.topics-max");
        try {
            settings.apply(command.parseArgs("--limits-topics-max=17"));
            assertThat(System.getProperty("mq.limits.topics-max")).isEqualTo("17");
            assertThat(System.getProperty("mq.limits.groups-max")).isNull();
        } finally {
            System.clearProperty("mq.limits.topics-max");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--adr=:1, --addr",
        "--datadir=/srv, --data-dir",
        "--log-levle=debug, --log-level",
        "inspct, inspect",
        "--addr, --addr",
        "--data-dir=/srv more, more"
    })
    void usageErrorIsOneLineWithSuggestion(String arguments, String near) {
        StringWriter err = new StringWriter();
        command.setErr(new PrintWriter(err));

        assertThat(command.execute(arguments.split(" "))).isEqualTo(2);

        assertThat(err.toString()).startsWith("mq: ").contains(near).hasLineCount(1);
    }
}
