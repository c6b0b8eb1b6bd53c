package io.mq.cli.message;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Decides when {@code --exit} ends in a queue group, and says what it waits for until then. For one thread. */
final class DrainWatch {

    private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

    /** Longer than the brake takes between two trials. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(12);

    private final String topic;
    private final Consumer<String> notes;

    /** The last reason that was shown, without its numbers. */
    private String shown = "";

    /** How long this worker had been idle when the queue could last go on by itself. */
    private Duration idleWhenMoving = Duration.ZERO;

    DrainWatch(String topic, Consumer<String> notes) {
        this.topic = topic;
        this.notes = notes;
    }

    /**
     * Parked messages, and those behind them, wait for a person and not for a worker.
     *
     * @param group as the node describes it
     * @param idle for how long this worker has had no message
     * @throws ExitException where messages are left behind a pause that no worker can end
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
        Optional<String> pause = group.texts("problems").stream()
                .filter(problem -> problem.contains("topic '%s' is paused".formatted(topic)))
                .findFirst();
        if (pause.isEmpty() || leased + delayed > 0 || idle.compareTo(idleWhenMoving) < 0) {
            idleWhenMoving = idle;
        } else if (idle.minus(idleWhenMoving).compareTo(PAUSE_MAX) > 0) {
            throw ExitException.failed(pause.get());
        }
        if (idle.compareTo(SILENCE_MAX) > 0) {
            show(pause.orElse("%s leased, %d delayed".formatted(Units.count(leased, "message"), delayed)));
        }
        return false;
    }

    private void show(String reason) {
        String kind = reason.replaceAll("[0-9]+", "");
        if (!kind.equals(shown)) {
            shown = kind;
            notes.accept("mq: waiting: " + reason);
        }
    }
}
