package io.mq.ejb.startup;

import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.access.Role;
import io.mq.core.access.ScramVerifier;
import io.mq.core.access.User;
import io.mq.core.broker.Broker;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.io.IOException;
import java.io.Reader;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the initial administrator from a file. The file is either written to the data directory by {@code mq secure},
 * or configured in a setting. The user is created once for the whole cluster, through an ordinary journal command.
 */
final class FirstAdministrator {

    private static final Logger LOG = System.getLogger(FirstAdministrator.class.getName());

    private static final String FILE = "security/first-administrator.properties";

    private static final long RETRY_SECONDS = 1;

    private final Broker broker;
    private final Path file;
    private final User user;
    private final CompletableFuture<Void> stored = new CompletableFuture<>();
    private final Executor retryExecutor = CompletableFuture.delayedExecutor(
            RETRY_SECONDS, TimeUnit.SECONDS, ClusterThreads.boundedPool("mq-first-administrator", 1, 1));

    private FirstAdministrator(Broker broker, Path file, User user) {
        this.broker = broker;
        this.file = file;
        this.user = user;
        broker.refusals().deferUntil(stored);
    }

    /**
     * Creates the administrator asynchronously, retrying until the broker accepts the command. Until then, the node
     * refuses no credentials as wrong.
     *
     * @param given the administrator file named in the settings. It is used only if the data directory has no such file
     *     and no user exists. It is never deleted.
     * @param hasScram whether to store the file's SCRAM verifier
     * @throws StartupException if the file cannot be read
     */
    static void create(Broker broker, Optional<Path> given, boolean hasScram) {
        Path file = broker.status().dataDirectory().resolve(FILE);
        if (Files.exists(file)) {
            new FirstAdministrator(broker, file, read(file, hasScram)).create();
        } else {
            given.ifPresent(path -> new FirstAdministrator(broker, path, read(path, hasScram)).createIfNoUsers());
        }
    }

    private static User read(Path file, boolean hasScram) {
        Properties values = new Properties();
        try (Reader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
            values.load(in);
        } catch (IOException e) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION, "cannot read %s: %s".formatted(file, e.getMessage()), e);
        }
        return new User(
                value(file, values, "name"),
                Optional.of(value(file, values, "hash")),
                Optional.ofNullable(values.getProperty("scram"))
                        .filter(text -> hasScram)
                        .map(ScramVerifier::new),
                Set.of(Role.ADMIN.toString()),
                value(file, values, "id"));
    }

    private static String value(Path file, Properties values, String key) {
        String value = values.getProperty(key);
        if (value == null || value.isBlank()) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "%s has no %s; recreate it with 'mq secure --new-administrator'".formatted(file, key),
                    null);
        }
        return value;
    }

    /**
     * Creates the administrator, and then deletes the file that {@code mq secure} wrote.
     *
     * <p>A file must not be applied twice. Each file therefore has a random id, which is stored with the user as
     * {@code origin}. If the user already exists with this id, the creation is skipped. The state machine repeats this
     * check, because this node's copy of the users may be stale.
     */
    private void create() {
        boolean isDone = broker.accessEntries()
                .policy()
                .user(user.name())
                .filter(present -> present.origin().equals(user.origin()))
                .isPresent();
        var unused = (isDone ? CompletableFuture.completedFuture(false) : put(Expected.ANYTHING))
                .thenRun(() -> stored.complete(null))
                .thenRun(this::delete)
                .exceptionally(failure -> tryAgain(failure, this::create));
    }

    /**
     * Creates the user only if no users exist. Catches up with the cluster first. Otherwise a node that has lost its
     * data would see no users, and could recreate a deleted administrator.
     */
    private void createIfNoUsers() {
        var unused = broker.caughtUp()
                .thenCompose(done -> broker.accessEntries().policy().users().isEmpty()
                        ? put(Expected.NOTHING)
                        : CompletableFuture.completedFuture(false))
                .thenAccept(isNew -> {
                    stored.complete(null);
                    if (isNew) {
                        LOG.log(Level.INFO, "''{0}'' is an administrator", user.name());
                    }
                })
                .exceptionally(failure -> tryAgain(failure, this::createIfNoUsers));
    }

    /**
     * Stores the user. First raises the feature level if it is too low to support users, as it is for data written by
     * an old version.
     */
    private CompletableFuture<Boolean> put(Expected expected) {
        CompletableFuture<?> ready = broker.status().featureLevel() < FeatureLevels.SECURITY
                ? broker.cluster().upgrade()
                : CompletableFuture.completedFuture(null);
        return ready.thenApply(done -> broker.accessEntries().supportsScram() ? user : user.withoutScram())
                .thenCompose(storable -> broker.accessEntries().put(storable.toEntry(), expected));
    }

    private void delete() {
        try {
            Files.deleteIfExists(file);
            LOG.log(Level.INFO, "''{0}'' is an administrator", user.name());
        } catch (IOException e) {
            LOG.log(Level.WARNING, "Cannot delete {0}, which is no longer needed: {1}", file, e.getMessage());
        }
    }

    private Void tryAgain(Throwable failure, Runnable attempt) {
        Throwable cause = Failures.cause(failure);
        boolean isStopping = cause instanceof BrokerException refusal && refusal.reason() == Reason.SHUTTING_DOWN;
        if (!isStopping) {
            LOG.log(Level.INFO, "''{0}'' is not an administrator yet: {1}", user.name(), cause.getMessage());
            retryExecutor.execute(attempt);
        }
        return null;
    }
}
