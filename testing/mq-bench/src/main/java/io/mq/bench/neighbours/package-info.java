/** Noisy-neighbour benchmarks, which measure how misbehaving clients affect other clients. */
package io.mq.bench.neighbours;
