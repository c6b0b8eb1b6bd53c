package io.mq.web.representation;

import io.mq.core.broker.topic.Shredded;
import io.mq.core.plan.Planned;
import io.mq.web.problem.PlanEffect;
import java.util.List;
import java.util.stream.Collectors;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The result of shredding a topic ({@link Shredded}). It is sent as JSON, or as instructions for the operator. */
@Schema(requiredProperties = {"topic", "masterKey", "destroy", "complete"})
public record ShreddedTopic(
        String topic,

        @Schema(description = "The name of the master key that is in use now, or would be after a dry run")
        String masterKey,

        @Schema(description = "The keys that can decrypt older copies of the topic")
        List<RetiredKey> destroy,

        @Schema(description = "True if no other topic still needs the keys listed in destroy")
        boolean complete,

        @Schema(description = PlanJson.EFFECTS) List<PlanEffect> effects,
        @Schema(description = PlanJson.TOKEN) String plan) {

    @Schema(requiredProperties = {"name", "line"})
    public record RetiredKey(
            String name,

            @Schema(description = "The line in the key file, as the responding node read it at startup")
            int line) {}

    public static ShreddedTopic of(Planned<Shredded> planned) {
        Shredded shredded = planned.result();
        List<RetiredKey> destroy = shredded.destroy().stream()
                .map(key -> new RetiredKey(key.name(), key.line()))
                .toList();
        return new ShreddedTopic(
                shredded.topic(),
                shredded.masterKey(),
                destroy,
                shredded.isComplete(),
                PlanJson.effects(planned.plan()),
                PlanJson.token(planned.plan()));
    }

    String text() {
        if (plan != null) {
            return effects.stream()
                    .map(PlanEffect::text)
                    .collect(Collectors.joining("\n", "", "\nPlan: " + plan + "\n"));
        }
        String keys = destroy.stream()
                .map(key -> "  %s (line %d of the key file)".formatted(key.name(), key.line()))
                .collect(Collectors.joining("\n"));
        String wait = complete
                ? ""
                : "Other topics still need them: wait until mq_encryption_former_keys is 0 on all nodes.\n";
        return """
                Topic '%s' is deleted with its dead letters, and master key %s is in use now. Older copies of the topic can be decrypted with:
                %s
                %sOn each node in turn, remove these keys from the file, remove 'spare' from the key in use, and restart the node.
                Then make a new backup, and destroy all copies of these keys and of older ones.
                """.formatted(topic, masterKey, keys, wait);
    }
}
