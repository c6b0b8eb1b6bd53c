package io.mq.cluster.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.checkpoint.DamagedOffsets;
import io.mq.core.checkpoint.SnapshotPiece;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RaftSnapshotOfferTest {

    private static final String NAME = "orders-1/0/00000000000000000000.log";
    private static final List<SnapshotPiece> PIECES = List.of(new SnapshotPiece(NAME, 900));

    @Test
    void allDamagedRangesSurviveTheWire() throws IOException {
        RaftSnapshotOffer offer = new RaftSnapshotOffer(
                7, PIECES, Map.of(NAME, List.of(new DamagedOffsets(0, 2), new DamagedOffsets(5, 6))));

        assertThat(RaftSnapshotOffer.decode(offer.encoded())).isEqualTo(offer);
    }
}
