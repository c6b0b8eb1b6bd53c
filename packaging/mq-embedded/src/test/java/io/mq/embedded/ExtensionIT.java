package io.mq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherFactory;

class ExtensionIT {
    private static final Set<EmbeddedBroker> SEEN = new HashSet<>();

    @AfterAll
    static void allBrokersAreClosed() {
        assertThat(SEEN).allSatisfy(broker -> assertThatIllegalStateException().isThrownBy(broker::metrics));
    }

    /** A second JUnit run overlaps with this test, as a concurrent class with an inherited static field would. */
    @Nested
    class OverlappingClasses {
        @RegisterExtension
        static final EmbeddedBrokerExtension MQ = OtherClass.MQ;

        @Test
        void brokerOutlivesTheClassThatEndsFirst(EmbeddedBroker broker) {
            LauncherFactory.create()
                    .execute(request().selectors(selectClass(OtherClass.class)).build());

            assertThat(SEEN).contains(broker);
            assertThat(broker.metrics()).contains("mq_");
        }
    }

    static class OtherClass {
        @RegisterExtension
        static final EmbeddedBrokerExtension MQ = new EmbeddedBrokerExtension();

        @Test
        void usesTheBroker(EmbeddedBroker broker) {
            assertThat(SEEN.add(broker)).isTrue();
        }
    }

    @Nested
    class InstanceField {
        @RegisterExtension
        final EmbeddedBrokerExtension mq = new EmbeddedBrokerExtension();

        @RepeatedTest(2)
        void eachTestHasANewBroker() {
            assertThat(SEEN.add(mq.broker())).isTrue();
        }
    }

    @Nested
    @ExtendWith(EmbeddedBrokerExtension.class)
    class AnnotatedClass {
        private static final Set<EmbeddedBroker> SHARED = new HashSet<>();

        @RepeatedTest(2)
        void testsShareABroker(EmbeddedBroker broker) {
            SEEN.add(broker);
            SHARED.add(broker);

            assertThat(SHARED).hasSize(1);
            assertThat(broker.metrics()).contains("mq_");
        }
    }
}
