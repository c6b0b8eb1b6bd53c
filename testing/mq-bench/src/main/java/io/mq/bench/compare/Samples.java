package io.mq.bench.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The results of {@link Rounds} for one workload.
 *
 * @param <S> a side of the comparison
 * @param <T> the result of one turn, which may hold several figures
 */
public final class Samples<S, T> {

    private final Map<S, List<T>> bySide = new HashMap<>();

    public void add(S side, T sample) {
        bySide.computeIfAbsent(side, absent -> new ArrayList<>()).add(sample);
    }

    /** Returns a side's samples in the order of the rounds. */
    public List<T> of(S side) {
        return List.copyOf(bySide.getOrDefault(side, List.of()));
    }

    /** Returns the samples of all sides. */
    public Stream<T> all() {
        return bySide.values().stream().flatMap(List::stream);
    }

    public T last(S side) {
        List<T> samples = of(side);
        return samples.getLast();
    }

    public Summary summary(S side, ToDoubleFunction<T> figure) {
        return Summary.of(values(side, figure));
    }

    /** Returns the figure of {@code measured} divided by that of {@code reference}, for each round. */
    public List<Double> ratios(S measured, S reference, ToDoubleFunction<T> figure) {
        List<Double> dividends = values(measured, figure);
        List<Double> divisors = values(reference, figure);
        return IntStream.range(0, dividends.size())
                .mapToObj(round -> dividends.get(round) / divisors.get(round))
                .toList();
    }

    private List<Double> values(S side, ToDoubleFunction<T> figure) {
        return of(side).stream().map(figure::applyAsDouble).toList();
    }
}
