package io.mq.testkit.cluster;

import java.util.List;

/** Runs all nodes on the loopback interface, which supports no network faults. */
public final class LoopbackNetwork implements Network {

    @Override
    public String host(int node) {
        return "127.0.0.1";
    }

    @Override
    public List<String> commandPrefix(int node) {
        return List.of();
    }

    @Override
    public boolean canCut() {
        return false;
    }

    @Override
    public boolean canSlow() {
        return false;
    }

    @Override
    public void drop(int from, int to) {
        throw refused();
    }

    @Override
    public void isolate(int node) {
        throw refused();
    }

    @Override
    public void slow(int node) {
        throw refused();
    }

    private static UnsupportedOperationException refused() {
        return new UnsupportedOperationException(
                "loopback supports no network faults; check canCut() and canSlow() first");
    }

    @Override
    public void repair() {
        // There is nothing to repair, because this network supports no faults.
    }

    @Override
    public void close() {
        // This network holds no resources.
    }
}
