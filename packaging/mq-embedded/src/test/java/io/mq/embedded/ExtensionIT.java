package io.mq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherFactory;

class ExtensionIT {
    private static final Set<EmbeddedBroker> SEEN = new HashSet<>();

    @AfterAll
    static void allBrokersAreClosed() {
        assertThat(SEEN).allSatisfy(broker -> assertThatIllegalStateException().isThrownBy(broker::metrics));
    }

    private static void run(Class<?> tests) {
        LauncherFactory.create().execute(request().selectors(selectClass(tests)).build());
    }

    @ParameterizedTest
    @ValueSource(classes = {SkippedMethod.class, FailingConstructor.class})
    void brokerOfATestThatNeverRunsIsClosed(Class<?> tests) {
        int before = SEEN.size();

        run(tests);

        assertThat(SEEN).hasSize(before + 1);
        allBrokersAreClosed();
    }

    static class SkippedMethod {
        @RegisterExtension
        final EmbeddedBrokerExtension mq = new EmbeddedBrokerExtension();

        SkippedMethod() {
            SEEN.add(mq.broker());
        }

        @Test
        @Disabled("a fixture of brokerOfATestThatNeverRunsIsClosed")
        void neverRuns() {}
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @ExtendWith(EmbeddedBrokerExtension.class)
    static class FailingConstructor {
        FailingConstructor(EmbeddedBroker broker) {
            SEEN.add(broker);
            Assumptions.abort();
        }

        @Test
        void neverRuns() {}
    }

    /** A second JUnit run overlaps with this test, as a concurrent class with an inherited static field would. */
    @Nested
    class OverlappingClasses {
        @RegisterExtension
        static final EmbeddedBrokerExtension MQ = OtherClass.MQ;

        @Test
        void brokerOutlivesTheClassThatEndsFirst(EmbeddedBroker broker) {
            run(OtherClass.class);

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
