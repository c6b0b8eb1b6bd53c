package io.mq.system.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which topics and offsets {@code mq consume} and {@code mq tail} print. */
abstract class RangeTests extends WithNode {

    RangeTests(String url) {
        super(url);
    }

    private void twoTopics() {
        topicWith(numbers(5));
        run("topic create NAME-b --partitions 2").ok();
        run("publish NAME-b -p 1", "a\nb\nc\n").ok();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--group", "--queue"})
    void groupReadsEachMessageOfSeveralTopicsOnce(String kind) {
        twoTopics();
        String consume = "consume NAME NAME-b NAME " + kind + " NAME";

        String first = run(consume + " -n 2").ok();

        assertThat(first).hasLineCount(2);
        assertThat((first + run(consume + " -e").ok()).lines())
                .containsExactlyInAnyOrder("0", "1", "2", "3", "4", "a", "b", "c");
    }

    @Test
    void concurrencyIsSharedByAllTopics() {
        twoTopics();

        run("consume NAME NAME-b --queue NAME -e --exec 'mkdir lock || touch overlap; sleep 0.02; rm -rf lock'")
                .ok();

        assertThat(file("overlap")).doesNotExist();
    }

    @Test
    void offsetRangeIsInclusiveInEachPartition() {
        twoTopics();

        assertThat(run("consume NAME NAME-b --from 2 --to 3").ok().lines()).containsExactlyInAnyOrder("2", "3", "c");
        assertThat(run("consume NAME --from 50 --to 60").ok()).isEmpty();
        assertThat(run("consume NAME -g NAME --from EARLIEST --to 1").ok()).isEqualTo("0\n1\n");
        assertThat(run("consume NAME -g NAME --to 1").ok()).isEmpty();
        assertThat(run("consume NAME -g NAME --to 99").ok()).isEqualTo("2\n3\n4\n");
        assertThat(run("consume NAME --queue NAME-q --to 1").failed(2)).contains("queue group");
    }

    @Test
    void timeRangeIsInclusive() {
        topicWith("early\n");
        String time = json("message get NAME 0").text("timestamp");
        run("publish NAME late").ok();

        assertThat(run("consume NAME --until " + time).ok()).isEqualTo("early\n");
        assertThat(run("consume NAME --until 1H").ok()).isEmpty();
    }

    @Test
    void tailTellsAFormatFromFollow() {
        topicWith("a\n");

        for (String words : List.of("NAME -e -f %o:%s", "-f %o:%s NAME -e", "NAME -ef %o:%s", "NAME -e -f%o:%s")) {
            assertThat(run("tail " + words).ok()).isEqualTo("0:a");
        }
        assertThat(run("tail -fn 5 NAME -e").failed(2)).contains("--follow or --exit");
        assertThat(run("tail NAME -f json -e").failed(2)).contains("Searching for 'json'");
    }
}
