package io.mq.core.journal;

import static io.mq.core.state.TransactionCommandMix.header;
import static io.mq.core.state.TransactionCommandMix.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.Command;
import io.mq.core.command.codec.CommandCodec;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.message.PartitionId;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProposalTest {

    private static boolean carriesMessages(Command<?>... commands) {
        GroupCommit group = new GroupCommit(1 << 20, Integer.MAX_VALUE);
        for (Command<?> command : commands) {
            group.add(new Entry<>(command, CommandCodec.sizeOf(command), new CompletableFuture<>()));
        }
        return Proposal.carriesMessages(new Proposal(group, () -> {}, () -> {}).entry());
    }

    @Test
    void entryCarriesMessagesIfAnyCommandHasABatch() {
        PartitionId partition = new PartitionId(1, 0);
        TransactionParts parts = publishing("x", partition);
        DecideCommand decision = new DecideCommand("t1", true, false, 0);

        assertThat(carriesMessages(decision, new TransactCommand(header(1), 0, TransactionParts.NONE)))
                .isFalse();
        assertThat(carriesMessages(decision, new TransactCommand(header(1), 0, parts)))
                .isTrue();
        assertThat(carriesMessages(new PrepareCommand(header(1), 0, parts))).isTrue();
        assertThat(carriesMessages(
                        new AppendCommand(partition, parts.batches().get(0).batch())))
                .isTrue();
    }
}
