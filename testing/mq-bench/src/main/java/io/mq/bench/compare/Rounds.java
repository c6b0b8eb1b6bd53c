package io.mq.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Lets the sides of a comparison take turns, so that background load on the machine affects all of them equally.
 *
 * @param <S> a side, such as a broker or a build
 */
public record Rounds<S>(int count, List<S> sides, boolean isRotating) {

    /** One side's part of a round. Rounds are numbered from 1. */
    @FunctionalInterface
    public interface Turn<S, E extends Exception> {
        void take(int round, S side) throws IOException, InterruptedException, E;
    }

    /** One side's turn at one of several workloads. */
    @FunctionalInterface
    public interface WorkloadTurn<W, S, E extends Exception> {
        void take(int round, W workload, S side) throws IOException, InterruptedException, E;
    }

    public static <S> Rounds<S> inOrder(int count, List<S> sides) {
        return new Rounds<>(count, sides, false);
    }

    /** Starts each round with the next side, so that no side always goes first. */
    public static <S> Rounds<S> rotating(int count, List<S> sides) {
        return new Rounds<>(count, sides, true);
    }

    /** Gives each side one turn per round. */
    public <E extends Exception> void run(Turn<S, E> turn) throws IOException, InterruptedException, E {
        this.<Turn<S, E>, E>run(List.of(turn), (round, only, side) -> only.take(round, side));
    }

    /** In each round, all sides run a workload before the next one starts, so the turns of a ratio are adjacent. */
    public <W, E extends Exception> void run(List<W> workloads, WorkloadTurn<W, S, E> turn)
            throws IOException, InterruptedException, E {
        List<S> order = new ArrayList<>(sides);
        for (int round = 1; round <= count; round++) {
            for (W workload : workloads) {
                for (S side : order) {
                    turn.take(round, workload, side);
                }
            }
            if (isRotating) {
                Collections.rotate(order, -1);
            }
        }
    }
}
