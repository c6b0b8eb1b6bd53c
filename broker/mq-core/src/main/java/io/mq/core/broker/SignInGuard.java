package io.mq.core.broker;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.SignIn;
import io.mq.core.config.AccessSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.state.access.AccessState;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps a node from serving protected data after it has lost the settings that protect it. Sign-in is off by default,
 * and a snapshot or a partial copy of the data directory has the users and rules, but not those settings.
 */
public final class SignInGuard {

    private static final String MARKER = "sign-in-used";

    /** Versions up to 0.6.0 mark only restored directories, but keep an audit log only while sign-in is on. */
    private static final List<String> EVIDENCE = List.of(MARKER, "restored-with-users", "audit");

    private SignInGuard() {}

    /** Durably marks the data directory if the catalog has users, rules, or topics that a signed-in user created. */
    public static void markIfProtected(Disk disk, Path root, StateImage catalog) throws IOException {
        if (!catalog.rows(AccessState.ENTRIES).isEmpty()) {
            mark(disk, root);
        }
    }

    /** Durably marks the data directory. The mark stays when sign-in is turned off, so that setting must stay too. */
    public static void mark(Disk disk, Path root) throws IOException {
        if (!disk.exists(root.resolve(MARKER))) {
            // Not through a temporary file, which a power cut could leave behind.
            try (DiskFile marker = disk.create(root.resolve(MARKER))) {
                marker.force();
            }
            disk.forceDirectory(root);
        }
    }

    public static boolean blocks(Disk disk, Path root, Configuration configuration) throws IOException {
        for (String name : EVIDENCE) {
            if (configuration.signIn().isEmpty() && disk.exists(root.resolve(name))) {
                return true;
            }
        }
        return false;
    }

    /** @throws StartupException if the data directory is marked, and no setting turns sign-in on or off */
    public static void check(Disk disk, Configuration configuration) {
        try {
            if (blocks(disk, configuration.get(NodeSettings.DATA_DIR), configuration)) {
                throw refusal(configuration);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Marks the data directory of an open broker if sign-in is on.
     *
     * @throws StartupException if an administrator from {@code mq secure} exists, and no setting turns sign-in on or off
     */
    public static void opened(Disk disk, Configuration configuration, AccessPolicy policy) throws IOException {
        if (configuration.get(AccessSettings.SIGN_IN) != SignIn.OFF) {
            mark(disk, configuration.get(NodeSettings.DATA_DIR));
        } else if (configuration.signIn().isEmpty()
                && policy.users().stream().anyMatch(user -> !user.origin().isEmpty())) {
            throw refusal(configuration);
        }
    }

    private static StartupException refusal(Configuration configuration) {
        Path root = configuration.get(NodeSettings.DATA_DIR);
        return new StartupException(
                StartupFailure.BAD_CONFIGURATION,
                "the data in %s was protected by sign-in, but sign-in is not configured now, so anyone could read it; put back security/ or the node's settings, run 'mq secure --data-dir %s', or set %s (to off if the node should be open)"
                        .formatted(root, root, AccessSettings.SIGN_IN.key()));
    }
}
