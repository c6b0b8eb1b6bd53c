package io.mq.core.recover;

import io.mq.core.broker.SignInGuard;
import io.mq.core.broker.tier.TierObjects;
import io.mq.core.config.ClusterSettings;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.CheckedFile;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFullException;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.offline.NewIdentity;
import io.mq.core.offline.OfflineContext;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.StartBlocker;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Runs {@code mq recover}: makes a plan, prints its report, asks for confirmation, and carries out the plan.
 *
 * <h2>Durability</h2>
 * Before any stored data changes, a marker prevents the node from starting and the plan is saved durably. A run that
 * finds a saved plan repeats all its steps. A run that finds none sees either the untouched data or the finished
 * result, and can plan again.
 */
public final class Recovery {

    private static final String PLAN = "recover.plan";

    private final OfflineContext context;
    private final Disk disk;
    private final Path root;
    private final Optional<ObjectStore> store;
    private final Options options;

    /**
     * @param confirmation asks whether to proceed, after the report has been printed
     * @param history the node's history id, {@code none} to ignore the object store, or empty to detect the id
     * @param serverOptions the settings from the command line, which the node needs too
     */
    public record Options(boolean isDryRun, BooleanSupplier confirmation, String history, String serverOptions) {
        public Options {
            if (!history.matches("|none|[0-9a-f]{12}")) {
                throw new StartupException(
                        StartupFailure.BAD_CONFIGURATION,
                        "--history must be 12 hex digits or 'none', not '%s'".formatted(history));
            }
        }
    }

    private Recovery(OfflineContext context, Optional<ObjectStore> store, Options options) {
        this.context = context;
        this.disk = context.disk();
        this.root = context.root();
        this.store = store;
        this.options = options;
    }

    /** @throws StartupException if the directory cannot be recovered, or the operator does not confirm */
    public static void run(OfflineContext context, Readers readers, Optional<ObjectStore> store, Options options)
            throws IOException {
        new Recovery(context, store, options).run(readers);
    }

    private void run(Readers readers) throws IOException {
        requireDataDirectory();
        // A dry run must not create the lock file. If that file is missing, no node is running anyway.
        boolean needsLock = !options.isDryRun || disk.exists(root.resolve("lock"));
        try (Closeable _ = needsLock ? DataDirectory.lockFor(StartBlocker.RECOVER, disk, root) : null) {
            boolean isResumed = StartBlocker.RECOVER.isSet(disk, root) && disk.exists(root.resolve(PLAN));
            RecoveryPlan plan = isResumed
                    ? CheckedFile.read(disk, root.resolve(PLAN), RecoveryPlan::decode)
                    : new RecoveryPlanner(context, store, options.history).plan(readers);
            context.out()
                    .printf("%s of %s%n%n%s", isResumed ? "Interrupted recovery" : "Recovery", root, plan.report());
            context.out()
                    .printf(
                            "The node gets a new identity. Its old checkpoints, journal and any replaced segments go to %s.%n",
                            root.resolve(plan.files().aside()));
            if (options.isDryRun) {
                context.out().println("This was a dry run: nothing was changed.");
                return;
            }
            if (!options.confirmation.getAsBoolean()) {
                throw new StartupException(
                        StartupFailure.BAD_CONFIGURATION,
                        "not confirmed, so nothing was changed; answer 'yes' on a terminal, or add --yes");
            }
            try {
                carryOut(plan, isResumed);
            } catch (DiskFullException e) {
                throw new StartupException(
                        StartupFailure.DISK_FULL,
                        "the disk of %s is full; free some space and run this command again, which continues the recovery"
                                .formatted(root),
                        e);
            }
            printStart(plan.images().size());
        }
    }

    private void requireDataDirectory() throws IOException {
        try {
            var _ = DataDirectory.nodeId(disk, root);
        } catch (StartupException e) {
            // The node id is replaced anyway, so its file may be damaged or missing.
            if (e.failure() == StartupFailure.NEWER_DATA_FORMAT
                    || disk.status(root.resolve("shards/0")).isEmpty()) {
                throw e;
            }
        }
    }

    private void carryOut(RecoveryPlan plan, boolean isSaved) throws IOException {
        NewIdentity identity = NewIdentity.begin(context, StartBlocker.RECOVER);
        if (!isSaved) {
            // The plan omits the bytes that the segments already have, so they must be durable first.
            FileChanges.flushSegments(disk, root);
            Path temporary = root.resolve(PLAN + ".tmp");
            disk.delete(temporary);
            CheckedFile.write(disk, temporary, plan::encode);
            disk.rename(temporary, root.resolve(PLAN));
        }
        disk.forceDirectory(root);
        Map<Boolean, List<StoredObject>> byIsUpload = plan.images().stream()
                .flatMap(image -> TierObjects.of(image).stream())
                .collect(Collectors.partitioningBy(object -> plan.uploads().containsKey(object.name())));
        if (!byIsUpload.get(false).isEmpty()) {
            identity.copyTiered(requireStore(), new History(plan.oldHistory()), byIsUpload.get(false));
        }
        DataDirectory.createPrivately(disk, root);
        Path aside = root.resolve(plan.files().aside());
        disk.createDirectories(aside);
        disk.replace(aside.resolve("report.txt"), plan.report().getBytes(StandardCharsets.UTF_8));
        plan.files().apply(disk, root);
        for (StoredObject object : byIsUpload.get(true)) {
            identity.uploadTiered(
                    requireStore(), object, root.resolve(plan.uploads().get(object.name())));
        }
        identity.write(plan.images(), Optional.empty());
        if (plan.isProtected()) {
            SignInGuard.mark(disk, root);
        }
        disk.delete(root.resolve(PLAN));
        disk.forceDirectory(root);
        identity.finish();
    }

    private ObjectStore requireStore() {
        return store.orElseThrow(() -> new StartupException(
                StartupFailure.BAD_CONFIGURATION,
                "the node has tiered segments; run this command again with its --store-url"));
    }

    private void printStart(int shards) {
        boolean needsAddress =
                shards > 1 && context.configuration().get(ClusterSettings.ADDR).isEmpty();
        context.out()
                .printf(
                        "%nRecovered. If retention would delete messages, the node holds it until 'mq cluster resume-retention'.%n");
        context.out()
                .printf(
                        "Start the node%s, without any former --cluster-seeds:%n  mq server%s%s%n",
                        shards > 1 ? " as a cluster of one" : "",
                        options.serverOptions,
                        needsAddress ? " --cluster-addr 127.0.0.1:7800" : "");
    }
}
