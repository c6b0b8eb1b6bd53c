package io.mq.core.filter;

/** A part of a filter. */
@FunctionalInterface
interface Expression {

    /** A String, Long, Double or Boolean; null for what is missing or unknown. */
    Object of(Candidate message);
}
