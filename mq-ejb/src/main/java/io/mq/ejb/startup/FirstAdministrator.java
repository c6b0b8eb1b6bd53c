package io.mq.ejb.startup;

import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.access.AccessRule;
import io.mq.core.access.Role;
import io.mq.core.access.ScramVerifier;
import io.mq.core.access.User;
import io.mq.core.broker.AccessEntries;
import io.mq.core.broker.Broker;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand.Action;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.config.ConfigText;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.io.IOException;
import java.io.StringReader;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    private static final int TOKENS_LOGGED_MAX = 20;

    private final Broker broker;
    private final Path file;
    private final User user;
    private final boolean revokesTokens;
    private final CompletableFuture<Void> stored = new CompletableFuture<>();
    private final Executor retryExecutor = CompletableFuture.delayedExecutor(
            RETRY_SECONDS, TimeUnit.SECONDS, ClusterThreads.boundedPool("mq-first-administrator", 1, 1));

    private FirstAdministrator(Broker broker, Path file, Properties values, boolean hasScram) {
        this.broker = broker;
        this.file = file;
        this.user = user(file, values, hasScram);
        this.revokesTokens = Boolean.parseBoolean(values.getProperty("revoke-tokens"));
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
            new FirstAdministrator(broker, file, read(file), hasScram).create();
        } else {
            given.ifPresent(path -> new FirstAdministrator(broker, path, read(path), hasScram).createIfNoUsers());
        }
    }

    static Properties read(Path file) {
        Properties values = new Properties();
        try {
            values.load(new StringReader(ConfigText.decode(Files.readAllBytes(file))));
        } catch (IOException e) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION, "cannot read %s: %s".formatted(file, e.getMessage()), e);
        }
        return values;
    }

    private static User user(Path file, Properties values, boolean hasScram) {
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
        var _ = (isDone ? CompletableFuture.completedFuture(false) : regainAccess())
                .thenRun(() -> stored.complete(null))
                .thenRun(this::delete)
                .exceptionally(failure -> tryAgain(failure, this::create));
    }

    /**
     * Creates the user only if no users exist. Catches up with the cluster first. Otherwise a node that has lost its
     * data would see no users, and could recreate a deleted administrator.
     */
    private void createIfNoUsers() {
        var _ = broker.caughtUp()
                .thenCompose(done -> broker.accessEntries().policy().users().isEmpty()
                                && !broker.accessEntries().policy().isDeleted(user.name())
                        ? broker.accessEntries().put(user.toEntry(), Expected.NOTHING)
                        : CompletableFuture.completedFuture(false))
                .thenAccept(isNew -> {
                    stored.complete(null);
                    if (isNew) {
                        LOG.log(Level.INFO, "''{0}'' is an administrator", user.name());
                    }
                })
                .exceptionally(failure -> tryAgain(failure, this::createIfNoUsers));
    }

    /** Stores the user, ends the sessions of a user of that name, and deletes the rules that would keep it out. */
    private CompletableFuture<Boolean> regainAccess() {
        AccessEntries entries = broker.accessEntries();
        return entries.caughtUp().thenCompose(done -> {
            EditAccessEntryCommand command =
                    EditAccessEntryCommand.of(Action.REGAIN, user.toEntry()).revokingTokens(revokesTokens);
            List<AccessRule> rules = command.against(entries.policy()).deleted().stream()
                    .flatMap(key -> entries.policy().rule(key.name()).stream())
                    .toList();
            return entries.edit(command).thenApply(isChanged -> {
                report(rules);
                return isChanged;
            });
        });
    }

    private void report(List<AccessRule> deletedRules) {
        deletedRules.forEach(rule -> LOG.log(Level.WARNING, "Deleted the rule ''{0}'' to regain access", rule));
        List<String> tokens = broker.accessEntries().policy().tokensKnownTo(user.name()).stream()
                .filter(token -> !token.isSession() && !revokesTokens)
                .map(token -> "%s (%s)".formatted(token.id(), token.label()))
                .toList();
        if (!tokens.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "''{0}'' still has {1} API tokens, such as {2}. If the old password was stolen, run ''mq user revoke-tokens {0}''",
                    user.name(),
                    tokens.size(),
                    String.join(", ", tokens.subList(0, Math.min(tokens.size(), TOKENS_LOGGED_MAX))));
        }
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
