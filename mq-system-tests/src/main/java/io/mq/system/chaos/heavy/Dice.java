package io.mq.system.chaos.heavy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.List;
import java.util.SplittableRandom;

/** Seeded choices that favor the limits. For one thread; {@link #split()} makes one for another. */
final class Dice {

    private final SplittableRandom random;

    Dice(long seed) {
        random = new SplittableRandom(seed);
    }

    Dice split() {
        return new Dice(random.nextLong());
    }

    /** Uniform; both bounds are inclusive. */
    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    /** From 1 to the limit: a third of the draws are the limit itself, a third uniform, a third log-uniform. */
    int upTo(int limit) {
        return switch (random.nextInt(3)) {
            case 0 -> limit;
            case 1 -> between(1, limit);
            default -> (int) Math.pow(limit, random.nextDouble());
        };
    }

    boolean oneIn(int odds) {
        return random.nextInt(odds) == 0;
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Bytes that do not compress. */
    ByteString bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** Lowercase ASCII letters. */
    String letters(int count) {
        return characters(count, 'a');
    }

    /** Text for limits that count characters: half of the draws take three bytes per character in UTF-8. */
    String text(int chars) {
        return characters(chars, oneIn(2) ? 'a' : '\u4e00');
    }

    private String characters(int count, char first) {
        char[] chars = new char[count];
        for (int i = 0; i < count; i++) {
            chars[i] = (char) (first + random.nextInt(26));
        }
        return new String(chars);
    }
}
