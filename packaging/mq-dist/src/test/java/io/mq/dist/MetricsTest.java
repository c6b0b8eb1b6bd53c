package io.mq.dist;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the helper that finds missing metrics and labels in the queries of the dashboard and the alerts. */
class MetricsTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            rate(mq_queue[1m]);                 ;                    mq_queue
            mq_queues{state=~"dead|gone"};      ;                    mq_queues{state=~"dead|gone"}
            mq_queues{group=~"$group"};         ;                    mq_queues{group=~"$group"}
            max by (job, group) (mq_queues);    {{state}};           group
            label_values(mq_queues, group);     ;                    group
            mq_queues{job="a",state="dead"};    {{topic}};           topic
            mq_queues > 0;                      {{ $labels.topic }}; topic
            """)
    void reportsMissingMetricsAndLabels(String expression, String texts, String missing) {
        assertThat(new Metrics("mq_queues{state=\"dead\"} 1").missingFor(new Query(expression, texts)))
                .containsExactly(missing);
    }
}
