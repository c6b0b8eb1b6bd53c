package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompleterTest extends WithRecordingNode {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            to                          | topic
            topic de                    | describe delete
            topic describe ''           | orders
            consume --count 1 -e o      | orders
            consume orders --gro        | --group
            consume orders -g ''        | billing
            consume orders --group=b    | --group=billing
            group seek billing ''       | orders
            group list --state stu      | stuck
            backup save orders x        | :files
            """)
    void completesCommandsOptionsAndValues(String typed, String offered) {
        responder =
                request -> "{\"topics\": [{\"name\": \"orders\"}, {\"name\": \"o$(id)\"}], \"groups\": [\"billing\"]}";

        assertThat(mq.run("__complete " + typed).ok().lines()).containsExactly(offered.split(" "));
    }

    @Test
    void queriesServerFromCommandLineAndIgnoresErrors() {
        status = 401;

        TestShell.Result result = mq.run("__complete tail -s " + url + "/other or");

        assertThat(result.ok() + result.errors()).isEmpty();
        assertThat(requests).containsExactly("GET /other/api/v1/topics?prefix=or");
    }
}
