package io.mq.system.chaos;

/** A client that measures the gaps in its progress. */
interface Probe extends Client {

    GapClock gaps();
}
