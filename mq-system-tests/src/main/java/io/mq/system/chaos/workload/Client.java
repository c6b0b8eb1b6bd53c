package io.mq.system.chaos.workload;

/** A producer or consumer that keeps its state across connections, so that it can resume after a server restart. */
public interface Client {

    /** Works until the connection breaks or is closed. */
    void use(Connection connection);
}
