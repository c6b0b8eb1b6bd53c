package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MistakesTest extends WithRecordingNode {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            topci list                       | the nearest is 'mq topic'
            topci --help                     | the nearest is 'mq topic'
            pubilsh orders text              | the nearest is 'mq publish'
            topic lsit                       | the nearest is 'mq topic list'
            list topics                      | the nearest is 'mq topic list'
            redrive billing                  | the nearest is 'mq dead-letters redrive'
            deadletters list                 | the nearest is 'mq dead-letters'
            topic create t --partitons 3     | the nearest is '--partitions'
            group seek g --to 0 --dryrun     | the nearest is '--dry-run'
            zebra                            | 'mq --help' lists
            topic                            | needs one of: list, describe
            topic delete                     | usage: mq topic delete TOPIC
            publish orders two words         | 'words' is a word too many
            -P -t orders                     | 'mq publish TOPIC'
            consume -t orders                | the topic is an argument
            consume orders -o -5             | mq tail TOPIC -n 5
            tail -5 orders                   | write -n 5
            pub orders hi --count 3          | seq 100
            sub orders --last                | mq tail
            stream rm -f orders              | --force
            stream add t --subjects t.*      | --filter
            stream backup orders file        | mq backup save
            group reset g --to-earliest      | --to earliest
            show overview                    | the nearest is 'mq status'
            list queues                      | 'mq group list'
            declare queue name=jobs          | a queue is a topic with a queue group
            purge queue name=jobs            | --to latest
            topic create name=jobs           | write 'jobs' for 'name=jobs'
            publish routing_key=t payload=x  | write 't' for
            list consumers                   | 'mq group list'
            list connections                 | 'mq group describe GROUP'
            list exchanges                   | messages go to topics
            list nodes                       | 'mq cluster describe'
            export definitions.json          | mq backup save
            request t hello                  | there are no replies
            stream rmm t 1                   | no single message
            stream copy a b                  | mq publish TO --json
            stream subjects t                | a topic has one name
            stream add t --storage file      | on disk
            stream add t --replication-factor 1 | as many copies
            consumer add t g --pull          | not tied to a topic
            consumer add g --wait 10s        | --lease
            sub t --headers-only             | --format '%h
            consume t -D ,                   | --format '%s,'
            consume t -u                     | as they come
            -Q -t t:0:-1                     | 'mq topic describe TOPIC'
            group describe --group g         | the group is an argument
            group reset g --to-offset 0      | --to OFFSET
            status --password=hunter2        | has no option --password; others could read it
            consume t --from 2026-01-31      | a time with its zone
            consume t --count -1             | not a whole number
            consume t --format %x            | none of %s
            consume t --group g --exec ''    | would acknowledge every message
            publish t x -H a=1 -H a=2        | given twice
            publish t ? --encoding base64    | not base64
            topic alter t                    | say what is to change
            topic alter t --retention-bytes x | no size such as
            dead-letters discard g t         | say which
            """)
    void wrongCallGetsOneLineOfAdviceAndAsksNobody(String line, String advice) {
        TestShell.Result result = mq.run(line);

        assertThat(result.failed(2)).startsWith("mq: ").contains(advice).hasLineCount(1);
        assertThat(result.output()).isEmpty();
        assertThat(asked).isEmpty();
    }

    @Test
    void wrongWordIsRepeatedAsPlainText() {
        assertThat(mq.run("topic '\033]0;x\007\n'").failed(2)).contains("'\\u001b]0;x\\u0007\\n'");
    }
}
