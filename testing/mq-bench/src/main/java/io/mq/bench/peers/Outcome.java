package io.mq.bench.peers;

/** The results of a comparison, right after the brokers started and after their warm-up. */
record Outcome(Results cold, Results warm) {}
