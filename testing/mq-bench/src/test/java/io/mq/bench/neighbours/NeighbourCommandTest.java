package io.mq.bench.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class NeighbourCommandTest {

    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final Counting neighbour = new Counting();

    /** A fake neighbour that counts one action when it starts. */
    private static final class Counting implements BadNeighbour {

        private long acts;

        @Override
        public void begin() {
            acts++;
        }

        @Override
        public long acts() {
            return acts;
        }

        @Override
        public void close() {}
    }

    private String runCommands(String input) throws IOException {
        NeighbourCommand.runCommands(
                new BufferedReader(new StringReader(input)),
                new PrintStream(received, true, StandardCharsets.UTF_8),
                neighbour);
        return received.toString(StandardCharsets.UTF_8);
    }

    @Test
    void startsOnBeginAndPrintsActionCountOnEnd() throws IOException {
        assertThat(runCommands("begin\nend\n").lines()).containsExactly("ready", "acts 1");
    }

    @Test
    void doesNothingWithoutBeginCommand() throws IOException {
        assertThat(runCommands("").lines()).containsExactly("ready");
        assertThat(neighbour.acts()).isZero();
    }

    @Test
    void stopsWhenStandardInputIsClosed() throws IOException {
        assertThat(runCommands("begin\n").lines()).containsExactly("ready", "acts 1");
    }
}
