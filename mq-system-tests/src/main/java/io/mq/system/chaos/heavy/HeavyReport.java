package io.mq.system.chaos.heavy;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.GsonBuilder;
import java.util.List;

/**
 * The result of a heavy run, which ends with the first round that finds something.
 *
 * @param rounds how many ran, including one that failed
 * @param operations those of the last round, with the sizes that they drew
 * @param logs the directory with a subdirectory for each node
 */
public record HeavyReport(
        long seed,
        int rounds,
        long promisesChecked,
        long longestStallMillis,
        List<String> findings,
        List<String> operations,
        String logs) {

    /** Each round has a seed of its own, so that a run can begin with any round of another. */
    static long seedOfRound(long seed, int round) {
        return seed + round - 1;
    }

    public boolean isGood() {
        return findings.isEmpty();
    }

    public String toJson() {
        return new GsonBuilder()
                .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
                .disableHtmlEscaping()
                .create()
                .toJson(this);
    }

    public String toText() {
        if (isGood()) {
            return "%d clean rounds with seed %d: %d promises checked, longest bystander delay %d ms"
                    .formatted(rounds, seed, promisesChecked, longestStallMillis);
        }
        return """
                FAILED in round %d of seed %d
                  %s
                Operations under way:
                  %s
                The logs are in %s
                --seed %d --rounds 1 draws this round again, without what earlier rounds left behind.""".formatted(
                        rounds,
                        seed,
                        String.join("\n  ", findings),
                        String.join("\n  ", operations),
                        logs,
                        seedOfRound(seed, rounds));
    }
}
