package io.mq.core.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.core.command.encryption.AddTopicKeyCommand;
import io.mq.core.command.encryption.UseMasterKeyCommand;
import io.mq.core.message.topic.TopicKey;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandTraitsTest {

    /** Leaves out the types that only replace stored batches. */
    private static Stream<Named<Command<?>>> samples() {
        return CommandSamples.all()
                .filter(sample ->
                        !Set.of("ENCRYPT_PREPARED", "ENCRYPT_SCHEDULE").contains(sample.getName()));
    }

    /** {@code mq recover} would lose an undeclared batch. */
    @ParameterizedTest
    @MethodSource("samples")
    void commandDeclaresEveryBatchInItsFields(Command<?> sample) throws ReflectiveOperationException {
        List<RecordBatch> found = new ArrayList<>();
        collectBatches(sample, found);

        assertThat(sample.traits().batches().stream().map(CarriedBatch::batch)).containsExactlyElementsOf(found);
    }

    @Test
    void encryptionCommandsDeclareTheirMasterKey() {
        TopicKey key = new TopicKey(1, 2, 3, new byte[40]);

        assertThat(new AddTopicKeyCommand(key).traits().masterKeyId()).hasValue(3);
        assertThat(new UseMasterKeyCommand(4).traits().masterKeyId()).hasValue(4);
    }

    private static void collectBatches(Object value, List<RecordBatch> found) throws ReflectiveOperationException {
        if (value instanceof RecordBatch batch) {
            found.add(batch);
        } else if (value instanceof Optional<?> optional) {
            collectBatches(optional.orElse(null), found);
        } else if (value instanceof Collection<?> elements) {
            for (Object element : elements) {
                collectBatches(element, found);
            }
        } else if (value != null && value.getClass().isRecord()) {
            for (RecordComponent field : value.getClass().getRecordComponents()) {
                collectBatches(field.getAccessor().invoke(value), found);
            }
        }
    }
}
