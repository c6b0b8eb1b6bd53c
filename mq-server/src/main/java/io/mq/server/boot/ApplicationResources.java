package io.mq.server.boot;

import io.mq.server.deploy.AdapterArchive;
import io.mq.server.deploy.LightEar;
import io.mq.server.deploy.RecoveryPools;
import io.mq.server.deploy.UserArchives;
import io.mq.server.deploy.WebApplication;
import io.mq.server.runtime.StartupFailedException;
import io.mq.server.runtime.StartupReport;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Prepares what applications need before they start: resource adapters, pools, and recovered XA transactions. */
final class ApplicationResources {

    /** Holds Payara's transaction log. It is in the data directory, because each start deletes the domain. */
    private static final String LOG_DIRECTORY = "application-transactions";

    private static final String SERVICE = "configs.config.server-config.transaction-service.";

    private final ApplicationServer server;
    private final Path domain;

    /** Payara's classes, which the launcher's own class loader does not see. */
    private final ClassLoader payara;

    ApplicationResources(ApplicationServer server, Path domain) {
        this.domain = domain;
        this.server = server;
        this.payara = server.classLoader();
    }

    void prepare(UserArchives archives, Path dataDirectory) throws StartupFailedException {
        try {
            configureTransactions(dataDirectory.resolve(LOG_DIRECTORY).toAbsolutePath());
            deployAdapters(archives.adapters());
            for (Path file : archives.commandFiles()) {
                runAll(parse(file));
            }
            for (WebApplication application : archives.applications()) {
                runAll(RecoveryPools.commandsFor(application));
            }
            recover();
        } catch (IOException | ReflectiveOperationException e) {
            throw new StartupFailedException(
                    StartupFailedException.INTERNAL,
                    "cannot prepare the applications' resources: " + Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private void configureTransactions(Path directory) throws IOException, StartupFailedException {
        // Payara would otherwise stop waiting for recovery after two minutes, and close the connections that it uses.
        setDefault("fish.payara.jts.RecoveryResynchTimeout", "0");
        Path log = logIn(Files.createDirectories(directory));
        for (String setting : List.of(
                "tx-log-dir=" + log,
                "property.xa-servername=" + log.getFileName(),
                // Retry the second phase for ever. Payara converts this to minutes, so -1 would mean one retry.
                "retry-timeout-in-seconds=-60",
                "automatic-recovery=true")) {
            server.run(List.of("set", SERVICE + setting));
        }
    }

    /** The log's random name also marks its XA branches, so that no other node's recovery rolls them back. */
    private static Path logIn(Path directory) throws IOException {
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "mq-*")) {
            Iterator<Path> existing = logs.iterator();
            return existing.hasNext()
                    ? existing.next()
                    : Files.createDirectory(directory.resolve("mq-%016x".formatted(new SecureRandom().nextLong())));
        }
    }

    private void deployAdapters(List<AdapterArchive> adapters) throws StartupFailedException {
        String address = StartupReport.find("grpc").orElseThrow().split(", ", -1)[0];
        setDefault("io.mq.ra.url", address.replaceFirst("^(0\\.0\\.0\\.0|\\[[0:]+])?:", "localhost:"));
        for (AdapterArchive adapter : adapters) {
            // Beans that name no adapter use the first one.
            setDefault("com.sun.enterprise.connectors.inbound.ramid", adapter.name());
            server.deploy(adapter);
        }
    }

    /** Uses Payara's parser, so that the syntax is that of its post-boot command files. */
    private List<List<String>> parse(Path file) throws ReflectiveOperationException {
        Class<?> type = payara.loadClass("fish.payara.boot.runtime.BootCommands");
        Object script = type.getConstructor().newInstance();
        type.getMethod("parseCommandScript", File.class, boolean.class).invoke(script, file.toFile(), true);
        List<List<String>> commands = new ArrayList<>();
        for (Object command : (List<?>) get(script, "getCommands")) {
            commands.add(Stream.concat(Stream.of((String) get(command, "getCommand")), Stream.of((String[])
                            get(command, "getArguments")))
                    .toList());
        }
        return commands;
    }

    private void runAll(List<List<String>> commands) throws IOException, StartupFailedException {
        for (List<String> command : commands) {
            if (command.get(0).equals("add-library")) {
                requireNoClassOfMq(command);
            }
            server.run(command);
        }
    }

    /** A server library precedes mq's own, so the running broker would mix the classes of two copies. */
    private void requireNoClassOfMq(List<String> command) throws IOException, StartupFailedException {
        for (String argument : command) {
            Optional<String> shared =
                    argument.endsWith(".jar") ? LightEar.findSharedClass(Path.of(argument), domain) : Optional.empty();
            if (shared.isPresent()) {
                throw new StartupFailedException(
                        StartupFailedException.BAD_OPTION,
                        "add-library %s would replace mq's own %s; run the application on a separate Payara"
                                .formatted(argument, shared.get()));
            }
        }
    }

    /** This service recovers when it is created. The command recover-transactions would need a fixed HTTP port. */
    private void recover() throws ReflectiveOperationException {
        payara.loadClass("org.glassfish.internal.api.Globals")
                .getMethod("get", Class.class)
                .invoke(null, payara.loadClass("com.sun.enterprise.transaction.api.ResourceRecoveryManager"));
    }

    private static Object get(Object target, String getter) throws ReflectiveOperationException {
        return target.getClass().getMethod(getter).invoke(target);
    }

    private static void setDefault(String property, String value) {
        System.getProperties().putIfAbsent(property, value);
    }
}
