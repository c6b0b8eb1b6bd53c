package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.broker.publish.Published;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.filter.Filter;
import io.mq.core.message.Due;
import io.mq.core.message.Place;
import io.mq.core.search.Criteria;
import io.mq.core.search.SchedulePage;
import io.mq.core.search.ScheduleQuery;
import io.mq.core.search.ScheduledMessage;
import io.mq.core.session.ScheduleSession.Cancelled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScheduleSessionTest extends SessionFixture {

    private static final String TOPIC = "mails";

    @BeforeEach
    void createTopic() {
        fixture.create(TOPIC, 2);
    }

    private CompletableFuture<Published> schedule(int partition, Duration delay, List<String> payloads) {
        RecordBatch batch =
                RecordBatch.of(payloads.stream().map(Records::record).toList());
        return admin.publisher()
                .publishBatch(
                        TOPIC,
                        OptionalInt.of(partition),
                        batch,
                        Optional.empty(),
                        new Due.After(delay),
                        Optional.empty());
    }

    private void schedule(int hours, String... payloads) {
        schedule(0, Duration.ofHours(hours), List.of(payloads)).join();
    }

    private static ScheduleQuery query(String text, String cursor) {
        return new ScheduleQuery(
                TOPIC,
                Optional.empty(),
                new Criteria(Optional.empty(), Map.of(), text, Filter.parse("")),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                cursor);
    }

    private SchedulePage<ScheduledMessage> page(String text, String cursor, int max) {
        return admin.schedule()
                .list(query(text, cursor), max, Integer.MAX_VALUE)
                .join();
    }

    private List<String> listFrom(String first) {
        return search("", first);
    }

    private List<String> search(String text, String first) {
        List<String> payloads = new ArrayList<>();
        for (Optional<String> cursor = Optional.of(first); cursor.isPresent(); ) {
            SchedulePage<ScheduledMessage> page = page(text, cursor.get(), 333);
            page.matches()
                    .forEach(message -> payloads.add(StandardCharsets.UTF_8
                            .decode(message.stored().record().payload())
                            .toString()));
            cursor = page.cursor();
        }
        return payloads;
    }

    private int cancel(String text) {
        int count = 0;
        for (Optional<String> cursor = Optional.of(""); cursor.isPresent(); ) {
            Cancelled step = admin.schedule()
                    .cancelMatching(query(text, cursor.get()), true, false)
                    .join();
            count += step.count();
            cursor = step.page().cursor();
        }
        return count;
    }

    private void awaitScheduled(long count) {
        await().until(() -> admin.topics().describe(TOPIC).scheduled() == count);
    }

    @Test
    void pagesListEachMessageOnceInOrderOfDueTimeAcrossPartitionsAndSideLogs() {
        List<Integer> hours =
                new ArrayList<>(IntStream.rangeClosed(1, 60).boxed().toList());
        Collections.shuffle(hours, new Random(1));
        List<String> expected = new ArrayList<>();
        for (int hour : hours) {
            List<String> payloads = IntStream.range(0, 100)
                    .mapToObj(i -> "%02d %02d".formatted(hour, i))
                    .toList();
            schedule(hour % 2, Duration.ofHours(hour), payloads).join();
            expected.addAll(payloads);
        }
        Collections.sort(expected);
        assertThat(listFrom("")).isEqualTo(expected);

        String cursor = page("", "", 50).cursor().orElseThrow();
        fixture.passTime(Duration.ofHours(2));
        awaitScheduled(5800);
        assertThat(listFrom(cursor)).isEqualTo(expected.subList(200, 6000));

        // Each pass now needs several requests.
        fixture.passNanoTimeOnEachReading(Duration.ofMillis(20));
        assertThat(search(" 7", ""))
                .isEqualTo(expected.stream()
                        .skip(200)
                        .filter(text -> text.contains(" 7"))
                        .toList());
        assertThat(cancel(" 7")).isEqualTo(580);
    }

    @Test
    void cancellingSparesTheRestOfABatchAndSurvivesARestart() throws IOException {
        schedule(1, "keep 1", "drop 2", "keep 3");
        assertThat(admin.schedule()
                        .cancelMatching(query("drop", ""), false, true)
                        .join()
                        .count())
                .isZero();
        assertThat(auditEvents).isEmpty();

        assertThat(cancel("drop")).isOne();

        assertThat(auditEvents).extracting(Audit.Event::action).containsExactly("cancel-scheduled");
        fixture.restart();
        fixture.passTime(Duration.ofHours(1));
        await().untilAsserted(() -> assertThat(fixture.fetch(TOPIC, 0, 0)).containsExactly("keep 1", "keep 3"));
    }

    @Test
    void cancellingContinuesOverSeveralSteps() {
        schedule(1, Duration.ofHours(1), Collections.nCopies(25_000, "drop")).join();
        schedule(2, "keep");
        assertThat(cancel("drop")).isEqualTo(25_000);
        assertThat(listFrom("")).containsExactly("keep");
    }

    @Test
    void messageThatFallsDueAfterItMatchedIsDeliveredAndTheOthersAreCancelled() {
        schedule(1, "early");
        schedule(2, "a", "b", "c");
        List<Place> matches = fixture.broker()
                .searches()
                .scheduledPlaces(query("", ""))
                .join()
                .matches();
        fixture.passTime(Duration.ofHours(1));
        awaitScheduled(3);

        assertThat(fixture.broker().publisher().cancelAll(TOPIC, matches).join())
                .isEqualTo(3);

        assertThat(listFrom("")).isEmpty();
        assertThat(fixture.fetch(TOPIC, 0, 0)).containsExactly("early");
    }

    @Test
    void largeMessagesEndAPageEarly() {
        String large = "x".repeat(250_000);
        IntStream.rangeClosed(1, 10).forEach(hour -> schedule(hour, large));
        assertThat(page("", "", 10).matches()).hasSize(8);
        assertThat(listFrom("")).hasSize(10);
    }

    @Test
    void damagedMessageIsCountedAndCancelledOnlyWithoutContentCriteria() throws IOException {
        schedule(1, "<damaged>");
        schedule(1, "<intact>");
        fixture.close();
        try (Stream<Path> files = Files.walk(fixture.root())) {
            Path segment = files.filter(file -> file.toString().matches(".*/0\\.2/0+\\.log"))
                    .findAny()
                    .orElseThrow();
            String content = Files.readString(segment, StandardCharsets.ISO_8859_1);
            Files.writeString(segment, content.replace("damaged", "dAmaged"), StandardCharsets.ISO_8859_1);
        }
        fixture.start();
        openSessions();

        assertThat(page("", "", 10).unreadable()).isOne();
        assertThat(cancel("<")).isOne();
        assertThat(cancel("")).isOne();
    }

    @Test
    void cancellingByCriteriaNeedsBothPublishAndConsume() {
        for (String operation : List.of("publish", "consume")) {
            Session caller = user(operation);
            allow(operation, operation + " topic:" + TOPIC);
            assertThatThrownBy(() -> caller.schedule()
                            .cancelMatching(query("x", ""), false, true)
                            .join())
                    .isInstanceOfSatisfying(
                            BrokerException.class, e -> assertThat(e.reason()).isEqualTo(Reason.PERMISSION_DENIED));
        }
    }
}
