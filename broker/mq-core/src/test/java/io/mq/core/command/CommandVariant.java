package io.mq.core.command;

import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.queue.RedriveCommand;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The uses of a command type that need golden bytes, a simulated operation and a largest example of their own. */
public enum CommandVariant {
    SEEK_QUEUE(command -> command instanceof SeekCommand seek && seek.mode() != SeekCommand.Mode.MOVE),
    REDRIVE_MORE(command -> command instanceof RedriveCommand && command.levelOfValues() > 0);

    @SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
    private final Predicate<Command<?>> matches;

    CommandVariant(Predicate<Command<?>> matches) {
        this.matches = matches;
    }

    /** Returns the name of the command's variant, or of its type if it is no variant. */
    public static String nameOf(Command<?> command) {
        for (CommandVariant variant : values()) {
            if (variant.matches.test(command)) {
                return variant.name();
            }
        }
        return command.type().name();
    }

    /** Returns the names of all types and variants. */
    public static Stream<String> allNames() {
        return Stream.<Enum<?>>concat(Stream.of(CommandType.values()), Stream.of(values()))
                .map(Enum::name);
    }
}
