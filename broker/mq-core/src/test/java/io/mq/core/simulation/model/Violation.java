package io.mq.core.simulation.model;

/** A broken promise. The message starts with the rule, so that a campaign can group its failures. */
public final class Violation extends AssertionError {
    public Violation(String rule, Object details) {
        super(rule + ": " + details);
    }

    public static void require(boolean condition, String rule, Object details) {
        if (!condition) {
            throw new Violation(rule, details);
        }
    }
}
