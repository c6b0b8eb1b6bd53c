package io.mq.cli.message;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides when {@code consume --exit} has drained a queue group, and reports why the command is still waiting. Not
 * thread-safe.
 */
final class DrainWatch {

    private static final Duration REPORT_DELAY = Duration.ofSeconds(3);

    /**
     * How long to wait for a queue that the circuit breaker has paused. The wait is long enough for the breaker's next
     * trial delivery, which may resume the queue.
     */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(12);

    private final String topic;
    private final Consumer<String> statusOutput;

    /**
     * The last "waiting" message that was shown to the user, with its digits removed. Messages are compared without
     * digits, so that "3 delayed" is not followed by "2 delayed".
     */
    private String shown = "";

    /**
     * How long the worker had already been idle when the circuit breaker stalled the queue. This is subtracted from the
     * current idle time to get the length of the stall. While the queue is not stalled, every check updates it.
     */
    private Duration idleAtLastProgress = Duration.ZERO;

    DrainWatch(String topic, Consumer<String> statusOutput) {
        this.topic = topic;
        this.statusOutput = statusOutput;
    }

    /**
     * Returns whether no ready, leased or delayed messages remain. Parked messages and the messages that they block do
     * not count, because they need an operator.
     *
     * @param group the group description returned by the node
     * @param idle how long this worker has been without a message
     * @throws ExitException if messages remain but the queue is paused and no worker can resume it
     */
    boolean isDrained(Json group, Duration idle) {
        Optional<Json> queue = group.objects("topics").stream()
                .filter(each -> each.text("topic").equals(topic))
                .findAny();
        if (queue.isEmpty()) {
            return false;
        }
        long leased = queue.get().number("leased");
        long delayed = queue.get().number("delayed");
        if (queue.get().number("ready") + leased + delayed == 0) {
            return true;
        }
        if (group.has("pause")) {
            show("the group is paused; 'mq group resume %s' ends the pause".formatted(group.text("group")));
            idleAtLastProgress = idle;
            return false;
        }
        Optional<String> pause = group.texts("problems").stream()
                .filter(problem -> problem.contains("topic '%s' is paused".formatted(topic)))
                .findFirst();
        if (pause.isEmpty() || leased + delayed > 0 || idle.compareTo(idleAtLastProgress) < 0) {
            idleAtLastProgress = idle;
        } else if (idle.minus(idleAtLastProgress).compareTo(PAUSE_MAX) > 0) {
            throw ExitException.failed(pause.get());
        }
        if (idle.compareTo(REPORT_DELAY) > 0) {
            show(pause.orElse("%s leased, %d delayed".formatted(Units.count(leased, "message"), delayed)));
        }
        return false;
    }

    private void show(String reason) {
        String kind = reason.replaceAll("[0-9]+", "");
        if (!kind.equals(shown)) {
            shown = kind;
            statusOutput.accept("mq: waiting: " + reason);
        }
    }
}
