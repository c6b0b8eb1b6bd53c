package io.mq.core.broker.shard;

import io.mq.core.command.Command;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.StartupException;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.table.StateImage;

/** Checks that the node has the master keys for all its stored data, before recovery modifies any file. */
public record RequiredKeys(Keyring keyring) {

    /** @throws StartupException if the checkpoint needs a master key that this node lacks */
    public void check(StateImage checkpoint) {
        TopicKeys.masterKeyId(checkpoint).ifPresent(keyring::require);
        checkpoint.rows(TopicKeys.KEYS).values().forEach(key -> keyring.require(key.masterKeyId()));
    }

    /** @throws StartupException if the journaled command needs a master key that this node lacks */
    void check(Command<?> command) {
        command.traits().masterKeyId().ifPresent(keyring::require);
    }
}
