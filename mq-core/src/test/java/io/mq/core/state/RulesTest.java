package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.mq.core.command.BarrierCommand;
import io.mq.core.command.DeleteGroupCommand;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RulesTest {

    private final Rules rules =
            new Rules().on(DeleteGroupCommand.class, command -> command.group().equals("g"));

    @Test
    void commandIsAppliedByItsRule() throws IOException {
        rules.on(BarrierCommand.class, barrier -> false);
        assertThat(rules.apply(new DeleteGroupCommand("g"))).isTrue();
        assertThat(rules.apply(new BarrierCommand())).isFalse();
    }

    @Test
    void commandWithoutARuleIsNamedAtTheStart() {
        assertThatIllegalStateException()
                .isThrownBy(rules::requireComplete)
                .withMessage("no part of the state has a handler for AppendCommand");
    }

    @Test
    void secondRuleForACommandIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> rules.on(DeleteGroupCommand.class, command -> true))
                .withMessage("two parts of the state have a handler for DeleteGroupCommand");
    }
}
