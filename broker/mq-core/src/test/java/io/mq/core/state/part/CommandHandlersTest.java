package io.mq.core.state.part;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.mq.core.command.BarrierCommand;
import io.mq.core.command.group.DeleteGroupCommand;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CommandHandlersTest {

    private final CommandHandlers handlers = new CommandHandlers()
            .on(DeleteGroupCommand.class, command -> command.group().equals("g"));

    @Test
    void dispatchesCommandToItsHandler() throws IOException {
        handlers.on(BarrierCommand.class, barrier -> false);
        assertThat(handlers.apply(new DeleteGroupCommand("g"))).isTrue();
        assertThat(handlers.apply(new BarrierCommand())).isFalse();
    }

    @Test
    void completenessCheckReportsAMissingHandler() {
        assertThatIllegalStateException()
                .isThrownBy(handlers::requireComplete)
                .withMessage("no part of the state has a handler for BarrierCommand");
    }

    @Test
    void rejectsDuplicateHandler() {
        assertThatIllegalStateException()
                .isThrownBy(() -> handlers.on(DeleteGroupCommand.class, command -> true))
                .withMessage("two parts of the state have a handler for DeleteGroupCommand");
    }
}
