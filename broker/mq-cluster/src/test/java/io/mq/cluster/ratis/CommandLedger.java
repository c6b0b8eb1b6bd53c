package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.journal.RecordingStateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Records the results that producers received. Each command has a unique text and is submitted once. */
final class CommandLedger {

    /** The commands of each producer, in acknowledgement order. Guarded by {@code this}. */
    private final Map<String, List<String>> acknowledged = new TreeMap<>();

    /** Commands that must never be applied. Guarded by {@code this}. */
    private final Set<String> refused = new HashSet<>();

    /** Commands that got no result, or a result that the journal's contract forbids. Guarded by {@code this}. */
    private final List<String> unexpected = new ArrayList<>();

    synchronized void acknowledge(String producer, String command) {
        acknowledged.computeIfAbsent(producer, any -> new ArrayList<>()).add(command);
    }

    synchronized void refuse(String command) {
        refused.add(command);
    }

    synchronized void recordUnexpected(String command, Object answer) {
        unexpected.add(command + ": " + answer);
    }

    synchronized int acknowledgements() {
        return acknowledged.values().stream().mapToInt(List::size).sum();
    }

    /** Compares the recorded results with the commands that the replicas finally applied. */
    synchronized void verify(RecordingStateMachine machine) {
        assertThat(unexpected).as("missing or invalid results").isEmpty();
        List<String> applied = machine.applied();
        Map<String, Integer> positions = new HashMap<>();
        for (int i = 0; i < applied.size(); i++) {
            assertThat(positions.put(applied.get(i), i))
                    .as("earlier position of %s, which was applied again at %d", applied.get(i), i)
                    .isNull();
        }
        assertThat(applied.stream().filter(refused::contains))
                .as("refused and applied")
                .isEmpty();
        acknowledged.forEach((producer, commands) -> {
            assertThat(commands.stream().filter(each -> !positions.containsKey(each)))
                    .as("acknowledged and lost")
                    .isEmpty();
            assertThat(commands.stream().map(positions::get).toList())
                    .as("positions of the acknowledged commands of %s", producer)
                    .isSorted();
        });
    }
}
