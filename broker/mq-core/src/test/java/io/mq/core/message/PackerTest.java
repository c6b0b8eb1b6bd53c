package io.mq.core.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class PackerTest {

    @Test
    void countedSizeIsExactForNumbersOfEveryLength() {
        for (int shift = 0; shift < Long.SIZE; shift++) {
            long power = 1L << shift;
            for (long number : new long[] {power - 1, power, -power, -power - 1}) {
                ByteBuffer packed = Packer.pack(out -> out.add(number));
                assertThat(Packer.sizeOf(out -> out.add(number))).isEqualTo(packed.remaining());
                assertThat(new Unpacker(packed).nextLong()).isEqualTo(number);
            }
        }
    }
}
