package io.mq.jms.internal.destination;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupNamesTest {
    @Test
    void theNamesOfStoredSubscriptionsStayTheSame() {
        assertThat(GroupNames.of(true, "shop.1", "new orders.eu")).isEqualTo("jms.durable.shop_2E1.new_20orders.eu");
        assertThat(GroupNames.of(false, null, "a_b")).isEqualTo("jms.shared..a_5Fb");
    }

    @Test
    void differentSubscriptionsGetDifferentLegalNames() {
        List<String> texts = List.of("a", "a.a", ".", "_2E", "ü", "a".repeat(116), "a".repeat(300), "a".repeat(301));
        List<String> names = new ArrayList<>();
        for (String name : texts) {
            names.add(GroupNames.of(true, null, name));
            texts.forEach(clientId -> names.add(GroupNames.of(true, clientId, name)));
        }

        assertThat(names).doesNotHaveDuplicates().allMatch(name -> name.matches("[A-Za-z0-9._-]{1,249}"));
    }
}
