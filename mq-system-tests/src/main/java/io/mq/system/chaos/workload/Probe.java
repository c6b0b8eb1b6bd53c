package io.mq.system.chaos.workload;

/** A client that measures the gaps in its progress. */
public interface Probe extends Client {

    GapClock gaps();
}
