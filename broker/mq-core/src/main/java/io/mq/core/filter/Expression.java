package io.mq.core.filter;

/** A node in the expression tree of a filter. */
@FunctionalInterface
interface Expression {

    /** Evaluates the expression to a String, Text, Number or Boolean. Returns null for a missing or unknown value. */
    Object of(Candidate message);
}
