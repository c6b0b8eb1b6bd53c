/** The interfaces that each benchmarked broker implements, and helpers shared by the implementations. */
package io.mq.bench.peers.broker;
