package io.mq.core.recover;

import io.mq.core.command.Command;
import io.mq.core.command.CommandType;
import io.mq.core.command.codec.CommandCodec;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Passes each command to the action for its class, and skips a command that has none. */
final class CommandCases implements Consumer<Command<?>> {

    private final Map<Class<?>, Consumer<Command<?>>> actions = new HashMap<>();

    <C extends Command<?>> CommandCases on(Class<C> kind, Consumer<C> action) {
        return onEach(Set.of(kind), command -> action.accept(kind.cast(command)));
    }

    CommandCases onEach(Set<Class<?>> kinds, Consumer<Command<?>> action) {
        for (Class<?> kind : kinds) {
            if (actions.putIfAbsent(kind, action) != null) {
                throw new IllegalStateException("mq recover has two rules for " + kind.getSimpleName());
            }
        }
        return this;
    }

    /** Throws {@link IllegalStateException} unless every command has an action. */
    CommandCases requireComplete() {
        for (CommandType type : CommandType.values()) {
            if (!actions.containsKey(CommandCodec.classOf(type))) {
                throw new IllegalStateException("mq recover has no rule for " + type + "; add one to StrandedCommands");
            }
        }
        return this;
    }

    @Override
    public void accept(Command<?> command) {
        actions.getOrDefault(command.getClass(), skipped -> {}).accept(command);
    }
}
