package io.mq.bench.peers.chart;

import java.util.List;

/**
 * A group of bars that share one scale.
 *
 * @param note the subtitle, which gives the unit and whether higher or lower is better
 * @param bars at least one bar
 */
record Panel(String title, String note, List<Bar> bars) {

    /**
     * @param value a positive value
     * @param isOwn whether this is mq's bar, which is highlighted
     */
    record Bar(String label, double value, boolean isOwn) {}

    double max() {
        return bars.stream().mapToDouble(Bar::value).max().orElseThrow();
    }
}
