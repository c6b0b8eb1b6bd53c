package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ExitFlushTest extends WithRealBroker {
    private static final int MESSAGES = 1000;

    @Test
    void programThatEndsWithoutClosingStoresWhatItHasSent() throws Exception {
        Process program = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SendsAndEnds.class.getName(),
                        Integer.toString(broker.port()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();

        assertThat(program.waitFor()).isZero();
        assertThat(stored(TOPIC)).isEqualTo(MESSAGES);
    }

    static final class SendsAndEnds {
        public static void main(String[] arguments) {
            Producer producer = MqClient.forAddress("127.0.0.1", Integer.parseInt(arguments[0]))
                    .deadline(Duration.ofMinutes(1))
                    .build()
                    .producer(TOPIC);
            for (int i = 0; i < MESSAGES; i++) {
                // Each switch between messages with and without an id waits for a round trip.
                Message message = i % 100 == 0 ? Message.of("m").withDeduplicationId("id" + i) : Message.of("m");
                producer.send(message, (published, failure) -> {});
            }
        }
    }
}
