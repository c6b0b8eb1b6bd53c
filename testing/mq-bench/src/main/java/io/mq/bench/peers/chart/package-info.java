/** Renders benchmark results as SVG charts. */
package io.mq.bench.peers.chart;
