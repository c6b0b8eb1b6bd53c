package io.mq.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.command.Command;
import io.mq.core.command.codec.CommandCodec;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.message.PartitionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests which commands share a group commit. Appends that go directly to their segments are applied before they are
 * durable, which is not allowed for any other command.
 */
class GroupCommitTest {

    private final GroupCommit groupCommit = new GroupCommit(4_000, 1_000);

    private static <R> Entry<R> entry(Command<R> command) {
        return new Entry<>(command, CommandCodec.sizeOf(command), new CompletableFuture<>());
    }

    private static Entry<?> append(int payloadBytes) {
        return entry(new AppendCommand(
                new PartitionId(1, 0), RecordBatch.of(List.of(Records.record("x".repeat(payloadBytes))))));
    }

    private static Entry<?> other() {
        return entry(new DeleteGroupCommand("g"));
    }

    @Test
    void smallAppendIsNotWrittenDirectlyToItsSegment() {
        assertThat(groupCommit.add(append(400))).isTrue();
        assertThat(groupCommit.isPlaced()).isFalse();
    }

    @Test
    void appendsAboveTheThresholdAreWrittenDirectlyToSegments() {
        assertThat(groupCommit.add(append(400))).isTrue();
        assertThat(groupCommit.add(append(400))).isTrue();
        assertThat(groupCommit.isPlaced()).isTrue();
        assertThat(groupCommit.size()).isEqualTo(2);
    }

    @Test
    void nonAppendCommandCannotJoinALargeAppend() {
        groupCommit.add(append(1_000));
        assertThat(groupCommit.add(other())).isFalse();
        assertThat(groupCommit.isPlaced()).isTrue();
        assertThat(groupCommit.size()).isEqualTo(1);
    }

    @Test
    void nonAppendCommandJoinsSmallAppendsAndDisablesDirectWrites() {
        groupCommit.add(append(100));
        assertThat(groupCommit.add(other())).isTrue();
        for (int i = 0; i < 5; i++) {
            assertThat(groupCommit.add(append(400))).isTrue();
        }
        assertThat(groupCommit.isPlaced()).isFalse();
    }

    @Test
    void largeAppendCannotJoinANonAppendCommand() {
        groupCommit.add(other());
        assertThat(groupCommit.add(append(1_000))).isFalse();
        assertThat(groupCommit.isPlaced()).isFalse();
    }

    @Test
    void onlyTheFirstCommandMayExceedTheSizeLimit() {
        assertThat(groupCommit.add(append(5_000))).isTrue();
        assertThat(groupCommit.add(append(1))).isFalse();
        assertThat(groupCommit.blockBytes())
                .isGreaterThan(5_000)
                .isEqualTo(JournalBlock.padded(groupCommit.blockBytes()));
    }
}
