package io.mq.bench.peers.broker;

import java.util.List;

/**
 * The addresses and process IDs of a started broker.
 *
 * @param addresses the client address ({@code host:port}) of each node
 * @param pids the process ID of each node
 */
public record RunningBroker(List<String> addresses, List<Long> pids) {}
