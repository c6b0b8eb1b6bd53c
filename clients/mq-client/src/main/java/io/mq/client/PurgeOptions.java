package io.mq.client;

/** Selects whether a purge or a trim takes effect, and which messages it may remove. Immutable. */
public final class PurgeOptions {

    /** Removes the messages that exist when the broker receives the call. Repeating the call may remove newer ones. */
    public static final PurgeOptions NOW = new PurgeOptions(false, "");

    /** Returns the result without changing anything. */
    public static final PurgeOptions DRY_RUN = new PurgeOptions(true, "");

    private final boolean isDryRun;
    private final String plan;

    private PurgeOptions(boolean isDryRun, String plan) {
        this.isDryRun = isDryRun;
        this.plan = plan;
    }

    /**
     * Keeps the messages that were published after a dry run, so that the call is safe to repeat.
     *
     * @param plan the {@link Purged#plan} of a dry run with the same arguments
     * @throws IllegalArgumentException if the plan is empty
     */
    public static PurgeOptions planned(String plan) {
        // The broker would read an empty plan as no limit.
        if (plan.isEmpty()) {
            throw new IllegalArgumentException("plan is empty; pass the plan of a dry run, or use PurgeOptions.NOW");
        }
        return new PurgeOptions(false, plan);
    }

    boolean isDryRun() {
        return isDryRun;
    }

    String plan() {
        return plan;
    }
}
