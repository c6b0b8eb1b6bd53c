package io.mq.core.broker;

import io.mq.core.config.AccessSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.Disk;
import io.mq.core.state.access.AccessState;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * Keeps a restored node from serving protected data without sign-in. A snapshot has the users and rules, but not the
 * settings that enforce them, and sign-in is off by default.
 */
public final class SignInGuard {

    private static final String MARKER = "restored-with-users";

    private SignInGuard() {}

    /** Durably marks the data directory if the catalog has users, rules, or topics that a signed-in user created. */
    public static void markIfProtected(Disk disk, Path root, StateImage catalog) throws IOException {
        if (!catalog.rows(AccessState.ENTRIES).isEmpty()) {
            mark(disk, root);
        }
    }

    /** Durably marks the data directory. */
    public static void mark(Disk disk, Path root) throws IOException {
        disk.replace(root.resolve(MARKER), new byte[0]);
    }

    public static boolean blocks(Disk disk, Path root, Configuration configuration) throws IOException {
        return !configuration.isGiven(AccessSettings.SIGN_IN) && disk.exists(root.resolve(MARKER));
    }

    /** @throws StartupException if the data directory is marked, and no setting turns sign-in on or off */
    public static void check(Disk disk, Configuration configuration) {
        Path root = configuration.get(NodeSettings.DATA_DIR);
        try {
            if (blocks(disk, root, configuration)) {
                throw new StartupException(
                        StartupFailure.BAD_CONFIGURATION,
                        "%s was restored or recovered with users or access rules, but sign-in is not configured, so anyone could read the data; run 'mq secure --data-dir %s', or set %s (to off if the node should be open)"
                                .formatted(root, root, AccessSettings.SIGN_IN.key()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
