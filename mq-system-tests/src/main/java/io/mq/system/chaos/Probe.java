package io.mq.system.chaos;

/** A client that tells for how long it was left waiting. */
interface Probe extends Client {

    GapClock gaps();
}
