package io.mq.core.state.part;

import io.mq.core.command.Command;
import io.mq.core.command.CommandType;
import io.mq.core.command.codec.CommandCodec;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Dispatches each command to the handler that is registered for its class. */
public final class CommandHandlers {

    /** The handler for one class of commands. A handler that refuses a command must leave the state unchanged. */
    @FunctionalInterface
    public interface CommandHandler<C extends Command<R>, R> {
        R apply(C command) throws IOException;
    }

    private final Map<Class<?>, CommandHandler<?, ?>> byCommand = new HashMap<>();

    public <R, C extends Command<R>> CommandHandlers on(Class<C> command, CommandHandler<C, R> handler) {
        if (byCommand.putIfAbsent(command, handler) != null) {
            throw new IllegalStateException("two parts of the state have a handler for " + command.getSimpleName());
        }
        return this;
    }

    /** Adds a check to a handler that is already registered. The check refuses the command by throwing. */
    @SuppressWarnings("unchecked") // Each handler is stored under the class of its commands.
    public <R, C extends Command<R>> CommandHandlers before(Class<C> command, Consumer<C> check) {
        CommandHandler<C, R> handler = (CommandHandler<C, R>) Objects.requireNonNull(byCommand.remove(command));
        return on(command, checked -> {
            check.accept(checked);
            return handler.apply(checked);
        });
    }

    /** Throws {@link IllegalStateException} unless every command type has a handler. */
    public void requireComplete() {
        for (CommandType type : CommandType.values()) {
            if (!byCommand.containsKey(CommandCodec.classOf(type))) {
                throw new IllegalStateException("no part of the state has a handler for "
                        + CommandCodec.classOf(type).getSimpleName());
            }
        }
    }

    @SuppressWarnings("unchecked") // Each handler is stored under the class of its commands.
    public <R> R apply(Command<R> command) throws IOException {
        return ((CommandHandler<Command<R>, R>) byCommand.get(command.getClass())).apply(command);
    }
}
