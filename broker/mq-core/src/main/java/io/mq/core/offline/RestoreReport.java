package io.mq.core.offline;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.SnapshotSummary;
import io.mq.core.broker.SignInGuard;
import io.mq.core.config.ClusterSettings;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.transaction.Transactions;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** Tells the operator what was restored, and how to start the node. */
final class RestoreReport {

    private RestoreReport() {}

    static void print(OfflineContext context, Manifest manifest, List<StateImage> images, String serverOptions)
            throws IOException {
        PrintStream out = context.out();
        SnapshotSummary summary = manifest.summary();
        out.printf(
                "Restored snapshot %s of %s into %s: %d %s, %s.%n",
                summary.id(),
                StoredSnapshots.time(summary),
                context.root(),
                summary.topics(),
                summary.topics() == 1 ? "topic" : "topics",
                PrintedProgress.size(summary.bytes()));
        out.println(
                "If retention would delete restored messages, the node holds it until 'mq cluster resume-retention'.");
        if (manifest.shards().stream().anyMatch(shard -> !shard.tiered().isEmpty())) {
            out.println("Tiered segments stay in the store, so the node needs the same store settings.");
        }
        if (images.stream()
                .flatMap(image -> image.rows(Transactions.ROWS).values().stream())
                .anyMatch(row -> row.isPrepared() && !row.header().xid().isEmpty())) {
            out.printf(
                    "XA transactions were prepared at the time. A transaction manager rolls back those that it has since%n"
                            + "finished, so check them with 'mq transaction list' before it connects.%n");
        }
        if (SignInGuard.blocks(context.disk(), context.root(), context.configuration())) {
            out.printf(
                    "%nUsers and rules are restored, but certificates and the sign-in setting are not. Copy the old node's%n"
                            + "security/ into the directory, or create new certificates and a new password for 'admin':%n"
                            + "  mq secure --data-dir '%s'%n",
                    context.root());
        }
        if (summary.shards() == 1) {
            out.printf("%nStart the node:%n  mq server%s%n", serverOptions);
            return;
        }
        out.printf("%nThe snapshot has %d shards, so start the node as a cluster of one:%n", summary.shards());
        if (context.configuration().get(ClusterSettings.ADDR).isPresent()) {
            out.printf("  mq server%s%n", serverOptions);
        } else {
            out.printf("  mq server%s --cluster-addr 127.0.0.1:7800%n", serverOptions);
            out.println(
                    "If other machines will join, give this machine's address in --cluster-addr, --addr and --http-addr.");
        }
        out.println("Then start further nodes on empty directories, with this node among their --cluster-seeds.");
    }
}
