package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.User;
import io.mq.core.broker.topic.Topics;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.error.BrokerException;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests values that the journal or the checkpoint cannot store unchanged, such as overlong names. The broker must
 * reject them before it journals the command.
 */
class StorableCommandsTest {

    @TempDir
    private Path root;

    private BrokerFixture fixture;

    @BeforeEach
    void start() throws IOException {
        fixture = new BrokerFixture(root);
        fixture.start();
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    private static AccessEntry user(String name, int roles) {
        Set<String> names = IntStream.range(0, roles)
                .mapToObj(i -> new UUID(0, i).toString())
                .collect(Collectors.toSet());
        return new User(name, Optional.empty(), names, "").toEntry();
    }

    private CompletableFuture<Boolean> put(AccessEntry entry) {
        return fixture.broker().accessEntries().put(entry, Expected.ANYTHING);
    }

    @Test
    void oversizedRoleListIsRejectedWithSizeLimit() {
        assertThat(put(user("ada", 1771)).join()).isTrue();

        assertThatThrownBy(() -> put(user("bob", 1772)))
                .isInstanceOf(BrokerException.class)
                .hasMessageContainingAll("roles", "at most 65535");
    }

    @Test
    void deletingMalformedNameDoesNotDeleteAnotherUserOnReplay() throws IOException {
        StateImage before = fixture.store().load();
        put(user("who?", 1)).join();
        fixture.broker().accessEntries().delete(user("who\uD800", 1).key()).join();

        fixture.close();
        fixture.replace(before);
        fixture.start();

        assertThat(fixture.broker().accessEntries().policy().user("who?")).isPresent();
    }

    @Test
    void rejectsOverlongDeadLetterTopicName() {
        Topics topics = fixture.broker().topics();
        Topic topic =
                topics.create("t".repeat(246), 1, TopicConfig.DEFAULTS).join().topic();

        assertThatThrownBy(() -> topics.mirror(topic).join()).hasMessageContaining("too long for the suffix");
    }
}
