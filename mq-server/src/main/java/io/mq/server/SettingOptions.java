package io.mq.server;

import io.mq.server.runtime.CoreClasses;
import io.mq.server.runtime.StartupFailedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Creates a command-line option for each setting, and passes the given values to the application as system properties.
 */
final class SettingOptions {

    /** The options that the help of an offline command lists. The command also accepts all others. */
    private static final Pattern OFFLINE_OPTIONS =
            Pattern.compile("--(config|data-dir|store-(?!cache).*|encryption-.*key.*)");

    private final Map<String, ArgGroupSpec.Builder> groups = new LinkedHashMap<>();
    private final List<OptionSpec> options = new ArrayList<>();
    private final Map<String, String> keys = new LinkedHashMap<>();

    /** @param settings the result of {@code Settings.options()} in mq-core */
    SettingOptions(List<Map<String, String>> settings) {
        settings.forEach(this::add);
    }

    static SettingOptions load() throws StartupFailedException, IOException {
        List<Map<String, String>> settings = new ArrayList<>();
        try (CoreClasses core = CoreClasses.open()) {
            for (Object each : (List<?>) core.call("io.mq.core.config.Settings", "options")) {
                Map<String, String> setting = new LinkedHashMap<>();
                ((Map<?, ?>) each).forEach((name, text) -> setting.put((String) name, (String) text));
                settings.add(setting);
            }
        }
        return new SettingOptions(settings);
    }

    private void add(Map<String, String> setting) {
        String defaultText = setting.get("default");
        keys.put(setting.get("option"), setting.get("key"));
        OptionSpec option = OptionSpec.builder(setting.get("option"))
                .type(String.class)
                .paramLabel(setting.get("type").split("[ ,]")[0].toUpperCase(Locale.ROOT))
                .description(setting.get("meaning").replace("%", "%%")
                        + (defaultText.isEmpty() ? "" : " Default: " + defaultText + "."))
                .build();
        options.add(option);
        groups.computeIfAbsent(
                        setting.get("group"),
                        title -> ArgGroupSpec.builder().validate(false).heading("%n" + title + ":%n"))
                .addArg(option);
    }

    void addTo(CommandSpec command) {
        groups.values().forEach(group -> command.addArgGroup(group.build()));
        addToOfflineCommands(command);
    }

    private void addToOfflineCommands(CommandSpec command) {
        if (command.userObject() instanceof OfflineCommand) {
            options.forEach(option -> command.addOption(OptionSpec.builder(option.names())
                    .type(String.class)
                    .paramLabel(option.paramLabel())
                    .description(option.description())
                    .hidden(!OFFLINE_OPTIONS.matcher(option.longestName()).matches())
                    .build()));
        }
        command.subcommands().values().forEach(subcommand -> addToOfflineCommands(subcommand.getCommandSpec()));
    }

    void apply(ParseResult parsed) {
        setProperties(parsed);
        for (ParseResult command = parsed.subcommand(); command != null; command = command.subcommand()) {
            if (command.commandSpec().userObject() instanceof OfflineCommand) {
                setProperties(command);
            }
        }
    }

    private void setProperties(ParseResult parsed) {
        keys.forEach((option, key) -> {
            if (parsed.hasMatchedOption(option)) {
                System.setProperty(key, parsed.matchedOptionValue(option, ""));
            }
        });
    }
}
