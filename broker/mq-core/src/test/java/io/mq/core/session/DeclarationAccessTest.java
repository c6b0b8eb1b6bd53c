package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.topic.CreateTopicCommand.Created;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the declarations of an application that has the rules of the production guide, and so lacks {@code create}. */
class DeclarationAccessTest extends SessionFixture {

    private Session shop;

    @BeforeEach
    void signIn() {
        shop = user("shop");
        allow("shop", "publish,consume topic:shop.*");
        allow("shop", "consume group:shop.*");
        fixture.create("shop.orders", 6);
    }

    private Created declare(String topic, int partitions) {
        return shop.topics().create(topic, partitions, TopicConfig.DEFAULTS).join();
    }

    @Test
    void existingTopicIsDeclaredWithoutCreateAndWithoutAnEvent() {
        assertThat(declare("shop.orders", 6).isNew()).isFalse();
        assertThat(declare("shop.orders", 0).topic().partitions()).isEqualTo(6);
        shop.connections().ensureDestination("shop.orders", true, true, 0).join();

        assertThat(admin.groups().names()).containsExactly("shop.orders");
        assertThat(auditEvents).isEmpty();
    }

    @Test
    void declarationNeitherCreatesNorChangesATopic() {
        TopicConfig expiring = TopicConfig.DEFAULTS.with(TopicSetting.TTL, Duration.ofSeconds(1));

        assertRefused(Reason.PERMISSION_DENIED, () -> declare("shop.new", 1));
        assertRefused(Reason.TOPIC_EXISTS, () -> declare("shop.orders", 7));
        assertRefused(
                Reason.TOPIC_EXISTS,
                () -> shop.topics().create("shop.orders", 6, expiring).join());
        assertThat(shop.topics().list())
                .extracting(each -> each.topic().config())
                .containsExactly(TopicConfig.DEFAULTS);
    }

    @Test
    void hiddenTopicLooksLikeAMissingOne() {
        deny("shop", "describe topic:shop.orders");

        for (String topic : List.of("payroll", "missing", "shop.orders")) {
            assertThat(assertRefused(Reason.PERMISSION_DENIED, () -> declare(topic, 0)))
                    .hasMessage("'shop' may not create topic '%s'; ask an administrator for permission", topic);
        }
    }
}
