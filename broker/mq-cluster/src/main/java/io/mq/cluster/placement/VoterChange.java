package io.mq.cluster.placement;

import java.util.Optional;

/**
 * A proposal to change a shard's set of voters. It takes effect only if the shard's leader commits it through Raft.
 *
 * @param promoted the observer that should become a voter
 * @param demoted the voter that should become an observer
 */
public record VoterChange(String shard, Optional<String> promoted, Optional<String> demoted) {}
