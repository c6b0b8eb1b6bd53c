package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class ReadAheadTest {

    private static final int TRAILING_BYTES = 300;

    @Test
    void randomReadsAndSkipsNeverConsumePastTheMessage() {
        Seeds.forEach(500, ReadAheadTest::readAtRandom);
    }

    private static void readAtRandom(RandomGenerator random) throws IOException {
        int length = random.nextInt(2_000);
        byte[] bytes = new byte[length + TRAILING_BYTES];
        random.nextBytes(bytes);
        ByteArrayInputStream stream = new ByteArrayInputStream(bytes);
        ReadAhead message = new ReadAhead(stream, length);

        for (int at = 0; at < length; ) {
            assertThat((byte) message.read()).isEqualTo(bytes[at++]);
            int count = random.nextInt(Math.min(length - at, random.nextBoolean() ? 8 : 600) + 1);
            if (random.nextBoolean()) {
                message.skip(count);
            } else {
                byte[] read = new byte[count + 1];
                message.read(read, 1, count);
                assertThat(Arrays.copyOfRange(read, 1, count + 1)).isEqualTo(Arrays.copyOfRange(bytes, at, at + count));
            }
            at += count;
        }

        assertThat(stream.available()).isEqualTo(TRAILING_BYTES);
    }
}
