package io.mq.core.filter;

import java.util.Set;

/**
 * A chain such as {@code id = 'a' OR id = 'b'}, evaluated with one lookup. Unlike {@code IN}, it is false rather than
 * unknown for a value that is not a string.
 *
 * @param texts grows while the parser reads the chain
 */
record Equalities(Term operand, Set<String> texts) implements Expression {

    /** Adds the next condition of an OR to this chain, if it compares the same name. */
    boolean tryAdd(Expression next) {
        if (next instanceof Equalities other && other.operand.name().equals(operand.name())) {
            texts.addAll(other.texts);
            return true;
        }
        return false;
    }

    @Override
    public Object of(Candidate message) {
        Object value = operand.value().of(message);
        return Values.isUnknown(value) ? null : Boolean.TRUE.equals(Values.test(value, texts::contains));
    }
}
