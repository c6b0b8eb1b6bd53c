package io.mq.web.representation;

import io.mq.core.broker.topic.Shredded;
import java.util.List;
import java.util.stream.Collectors;

/** {@link Shredded} as JSON, and as instructions for the operator. */
public record ShreddedTopic(String topic, String masterKey, List<Shredded.RetiredKey> destroy, boolean complete) {

    public static ShreddedTopic of(Shredded shredded) {
        return new ShreddedTopic(shredded.topic(), shredded.masterKey(), shredded.destroy(), shredded.isComplete());
    }

    String text() {
        String keys = destroy.stream()
                .map(key -> "  %s (line %d of the key file)".formatted(key.name(), key.line()))
                .collect(Collectors.joining("\n"));
        String wait = complete
                ? ""
                : "Other topics still need them: wait until mq_encryption_former_keys is 0 on all nodes.\n";
        return """
                Topic '%s' is deleted, and master key %s is in use now. Older copies of the topic can be decrypted with:
                %s
                %sOn each node in turn, remove these keys from the file, remove 'spare' from the key in use, and restart the node.
                Then make a new backup, and destroy all copies of these keys and of older ones.
                """.formatted(topic, masterKey, keys, wait);
    }
}
