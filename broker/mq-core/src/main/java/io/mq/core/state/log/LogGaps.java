package io.mq.core.state.log;

import static io.mq.core.state.table.ColumnType.LONG;

import io.mq.core.message.Place;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.StateMachineOnly;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Stores each {@link LogGap} as its end, keyed by its start. Used only by the state machine thread. */
public final class LogGaps implements StatePart {

    /** Only a recovery or a restore adds rows. */
    public static final StateTable<Place, Long> LOST = table("log_gap");

    /** The gaps that an operator has allowed the readers of a compacted partition to pass. */
    public static final StateTable<Place, Long> ACCEPTED = table("accepted_gap");

    private final Rows<Place, Long> lost = new Rows<>(LOST);
    private final Rows<Place, Long> accepted = new Rows<>(ACCEPTED);

    private static StateTable<Place, Long> table(String name) {
        return StateTable.<Place, Long>named(name)
                .partitionKey(Place::log)
                .key("start_offset", LONG, Place::offset)
                .value("end_offset", LONG, end -> end)
                .readAs(row -> new Place(row.nextPartition(), row.nextLong()), StoredRow::nextLong);
    }

    /** Returns an image that has exactly these gaps. A gap that has grown must be accepted again. */
    public static StateImage withGaps(StateImage image, List<LogGap> gaps) {
        Map<Place, Long> lost = new HashMap<>();
        gaps.forEach(gap -> lost.put(gap.place(), gap.end()));
        Map<Place, Long> accepted = new HashMap<>(image.rows(ACCEPTED));
        accepted.entrySet().retainAll(lost.entrySet());
        return image.with(LOST, lost).with(ACCEPTED, accepted);
    }

    @StateMachineOnly
    public void accept(LogGap gap) {
        accepted.put(gap.place(), gap.end());
    }

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(lost, accepted);
    }

    @Override
    public void removeTopic(Topic topic) {
        lost.removeIf(start -> start.log().topicId() == topic.id());
        accepted.removeIf(start -> start.log().topicId() == topic.id());
    }
}
