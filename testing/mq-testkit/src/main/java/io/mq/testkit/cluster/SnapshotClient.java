package io.mq.testkit.cluster;

import com.google.gson.Gson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Calls the REST API for snapshots on one node. */
public record SnapshotClient(Node node) {

    private static final Gson JSON = new Gson();
    private static final long POLL_MILLIS = 50;

    /** A job that makes no progress for this long counts as stuck. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

    /** A snapshot in the store. It contains all that was acknowledged before {@code time}. */
    public record Snapshot(String id, String historyId, String time, long bytes, long addedBytes) {}

    /** The state of an operation. {@code snapshot} and {@code error} may be null. */
    public record Job(String id, String state, String snapshot, long doneBytes, List<String> problems, String error) {
        public boolean isOver() {
            return state.equals("succeeded") || state.equals("failed");
        }
    }

    /** A job found a missing or damaged object. Not an {@link IOException}, so that {@link Retry} cannot hide it. */
    public static final class DamageException extends RuntimeException {
        private static final long serialVersionUID = 1;

        DamageException(Job job) {
            super(job.toString());
        }
    }

    private record Listing(List<Snapshot> snapshots, List<String> unreadable) {}

    /** Returns the snapshots of all histories, newest first. Fails if a manifest is unreadable. */
    public List<Snapshot> list() throws IOException, InterruptedException {
        Listing listing = call("GET", "", Listing.class);
        if (!listing.unreadable().isEmpty()) {
            throw new IOException("the store has unreadable manifests: " + listing.unreadable());
        }
        return listing.snapshots();
    }

    /** Takes a snapshot and waits until it is listed. */
    public Snapshot create(boolean isFull) throws IOException, InterruptedException {
        String id = await(startCreate(isFull)).snapshot();
        return list().stream()
                .filter(snapshot -> snapshot.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IOException("the new snapshot %s is not listed".formatted(id)));
    }

    public Job startCreate(boolean isFull) throws IOException, InterruptedException {
        return call("POST", "?full=" + isFull, Job.class);
    }

    public Job startPrune(int keep) throws IOException, InterruptedException {
        return call("POST", "/prune?keep=" + keep, Job.class);
    }

    /** Verifies the given snapshot, or else the newest one. Fails if an object is missing or damaged. */
    public Job verify(Optional<String> id, boolean isDeep) throws IOException, InterruptedException {
        return await(call(
                "POST", "/verify?deep=" + isDeep + id.map("&snapshot="::concat).orElse(""), Job.class));
    }

    public Job refresh(Job job) throws IOException, InterruptedException {
        return call("GET", "/jobs/" + job.id(), Job.class);
    }

    /** Waits for a job to end. Fails if the job fails, finds a problem or is stuck. */
    public Job await(Job started) throws IOException, InterruptedException {
        Job job = started;
        long progressNanos = System.nanoTime();
        while (!job.isOver() && System.nanoTime() - progressNanos < STALL_TIMEOUT.toNanos()) {
            Thread.sleep(POLL_MILLIS);
            Job next = refresh(job);
            progressNanos = next.equals(job) ? progressNanos : System.nanoTime();
            job = next;
        }
        if (!job.problems().isEmpty()) {
            throw new DamageException(job);
        }
        if (!job.state().equals("succeeded")) {
            throw new IOException("a snapshot job did not succeed: " + job);
        }
        return job;
    }

    private <T> T call(String method, String path, Class<T> type) throws IOException, InterruptedException {
        return JSON.fromJson(node.rest(method, "snapshots" + path, ""), type);
    }
}
