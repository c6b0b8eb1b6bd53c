package io.mq.core.repeating;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Seeds;
import io.mq.core.error.BrokerException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecurrenceTest {

    /** Their clocks change at midnight, by half an hour, by two hours, and by a whole day. */
    private static final List<String> ZONES = List.of(
            "Europe/Berlin",
            "America/Sao_Paulo",
            "America/Havana",
            "Australia/Lord_Howe",
            "Antarctica/Troll",
            "Pacific/Apia");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            30 2 * * *     | 03-27T02:30+01 03-28T03:00+02 03-29T02:30+02
            30 2 * * *     | 10-30T02:30+02 10-31T02:30+02 11-01T02:30+01
            0/60 2 * * *   | 10-30T02:00+02 10-31T02:00+02 11-01T02:00+01
            */30 2 * * *   | 10-31T02:30+02 10-31T02:00+01 10-31T02:30+01
            * * * * *      | 03-28T01:59+01 03-28T03:00+02 03-28T03:01+02
            * * * * *      | 10-31T02:59+02 10-31T02:00+01 10-31T02:01+01
            30 * * * *     | 03-28T01:30+01 03-28T03:30+02
            @hourly        | 10-31T02:00+02 10-31T02:00+01 10-31T03:00+01
            */20 * * * * * | 10-31T02:59:40+02 10-31T02:00+01 10-31T02:00:20+01
            """)
    void clockChangesNeitherRepeatDailyJobsNorStopFrequentOnes(String cron, String times) {
        assertSeries(Recurrence.cron(cron, "Europe/Berlin"), "2027-%s:00", times);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ' @Daily '            | 27-01-01 27-01-02
            ' 00  00 * *\t7 '     | 27-01-03 27-01-10
            0 0 * * 0-7           | 27-01-02 27-01-03 27-01-04
            0 0 * * sun-mon       | 27-01-03 27-01-04 27-01-10
            0 0 * July Saturday   | 27-07-31 28-07-01
            */60 */24 */10 * *    | 27-01-21 27-01-31 27-02-01 27-02-11
            0 0 13 * FRI          | 27-01-08 27-01-13 27-01-15
            0 0 0 ? * MON#5 *     | 27-03-29 27-05-31
            0 0 0 15,L * ?        | 28-02-15 28-02-29 28-03-15
            0 0 0 * * */2         | 27-01-02 27-01-03 27-01-05
            0 0 L-2 * *           | 27-01-29 27-02-26
            0 0 LW * *            | 27-01-29 27-02-26 27-03-31
            0 0 31W * *           | 27-01-29 27-03-31
            0 0 1W * *            | 27-04-01 27-05-03
            0 0 * * FRIL,0L       | 27-01-29 27-01-31 27-02-26
            0 0 29 2 *            | 28-02-29 32-02-29
            0 0 * FEB SUN#5       | 32-02-29 60-02-29
            """)
    void acceptsTheCommonDialects(String cron, String days) {
        assertSeries(Recurrence.cron(cron, ""), "20%sT00:00Z", days);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                    | expected 5 fields
            0 0 0 * * ? 2030      | leave out a year
            0 12 * * ? *          | as in AWS
            0 0 12 ? * 2-6        | use names
            0 0 */2 * MON         | both day fields
            0 0 0 1-7 * MON       | both day fields
            0 0 30 2 *            | never due
            */90 * * * *          | use an interval
            */0 * * * *           | from 1 to 60
            @every 5m             | an interval
            CRON_TZ=UTC 0 0 * * * | time zone
            0 24 * * *            | not a valid hour; use 0-23
            0, 30 * * * *         | not a valid second
            5L * * * *            | not a valid minute
            0 0 5L * *            | not a valid day of month
            0 0 * * L             | not a valid day of week
            0 0 * * 1#2#3         | not a valid day of week
            """)
    void refusesWhatIsMalformedAmbiguousOrNeverDue(String cron, String advice) {
        assertThatThrownBy(() -> Recurrence.cron(cron, ""))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining(advice);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0 9 * * * Europe/Berlin",
                "0 0 9 * * MON America/New_York",
                "0 0 9 ? * MON * (Asia/Tokyo)",
                "@daily europe/berlin",
                "0 9 * * * CET",
                "0 9 * * * UTC+2",
                "0 9 * * * +02:00"
            })
    void timeZoneInTheExpressionIsAnsweredWithTheOption(String cron) {
        assertThatThrownBy(() -> Recurrence.cron(cron, "")).hasMessageContaining("option time_zone");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 0 9 * * */2      | 0 0 9 * * SUN,TUE,THU,SAT
            0 0 9 ? * mon/2 *  | 0 0 9 ? * MON,WED,FRI *
            0 0 9 * * FRIL,*/3 | 0 0 9 * * FRIL,SUN,WED,SAT
            """)
    void newStepOfWeekdaysIsRefusedWithTheNamesOfItsDays(String cron, String equivalent) {
        assertThatThrownBy(() -> Recurrence.requireUnambiguous(cron))
                .hasMessageContaining("in Spring")
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.metadata()).containsEntry("equivalent", equivalent));
        assertThatCode(() -> Stream.of(equivalent, "0 9 * * */2", "0 0 9 * * */1", "0 0 9 * * MON-FRI/2", "@daily")
                        .forEach(Recurrence::requireUnambiguous))
                .doesNotThrowAnyException();
    }

    @Test
    void suggestsATimeZone() {
        assertThatThrownBy(() -> Recurrence.cron("@daily", "europe/berlin")).hasMessageEndingWith("Europe/Berlin");
    }

    @Test
    void anIntervalKeepsThePhaseOfItsAnchor() {
        Recurrence recurrence = Recurrence.every(Duration.ofSeconds(10));

        assertThat(recurrence.next(20_007, 20_007)).isEqualTo(30_007);
        assertThat(recurrence.latest(50_007, 20_007)).isEqualTo(50_007);
        assertThat(recurrence.latest(20_006, 20_007)).isEqualTo(10_007);
        assertThatThrownBy(() -> Recurrence.every(Duration.ofMillis(999))).hasMessageContaining("1 second");
    }

    @Test
    void arbitraryTextIsRefusedOrHasANextTime() {
        String[] parts = "* ? , - / # L W 0 1 7 31 MON JUL NONE 99999999999".split(" ");
        Seeds.forEach(3000, random -> {
            String[] fields = {"*", "*", "*", "*", "*"};
            fields[random.nextInt(5)] = String.join(
                    "",
                    random.ints(random.nextInt(1, 6), 0, parts.length)
                            .mapToObj(i -> parts[i])
                            .toList());
            try {
                assertThat(Recurrence.cron(String.join(" ", fields), "").next(0, 0))
                        .isPositive();
            } catch (BrokerException e) {
                assertThat(e).hasMessageStartingWith("invalid cron expression");
            }
        });
    }

    @Test
    void agreesWithWatchingTheClockEveryMinute() {
        Seeds.forEach(300, random -> {
            Field minute = Field.random(random, 0, 59);
            Field hour = Field.random(random, 0, 23);
            boolean byWeek = random.nextBoolean();
            Field day = byWeek ? Field.random(random, 0, 6) : Field.random(random, 1, 31);
            String cron = minute.text + " " + hour.text + (byWeek ? " * * " + day.text : " " + day.text + " * *");
            Predicate<LocalDateTime> matches = time -> minute.matches.test(time.getMinute())
                    && hour.matches.test(time.getHour())
                    && day.matches.test(byWeek ? time.getDayOfWeek().getValue() % 7 : time.getDayOfMonth());
            boolean hourly = hour.matchesAllBelow(24);
            boolean repeats = hourly || minute.hasRepeatingStep() || minute.matchesAllBelow(60);
            ZoneId zone = ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
            Instant start = Instant.parse("2011-01-01T00:00:00Z").plus(Duration.ofDays(random.nextInt(500)));
            long change = zone.getRules().nextTransition(start).getInstant().toEpochMilli();
            long span = Duration.ofDays(3).toMillis();

            NavigableSet<Long> due = new TreeSet<>();
            LocalDateTime unseen = LocalDateTime.ofInstant(Instant.ofEpochMilli(change - span), zone);
            for (long now = change - span; now <= change + span; now += 60_000) {
                LocalDateTime clock = LocalDateTime.ofInstant(Instant.ofEpochMilli(now), zone);
                boolean isDue = repeats && matches.test(clock);
                for (; !unseen.isAfter(clock); unseen = unseen.plusMinutes(1)) {
                    isDue |= !hourly && matches.test(unseen);
                }
                if (isDue) {
                    due.add(now);
                }
            }

            Recurrence recurrence = Recurrence.cron(cron, zone.getId());
            due.addAll(List.of(change - span, change + span));
            for (int i = 0; i < 60; i++) {
                long time = change + (random.nextLong(-4000, 4000) >> random.nextInt(12)) * 60_000 - random.nextInt(2);
                assertThat(List.of(
                                Math.max(recurrence.latest(time, 0), change - span),
                                Math.min(recurrence.next(time, 0), change + span)))
                        .as("%s in %s at %d", cron, zone, time)
                        .isEqualTo(List.of(due.floor(time), due.higher(time)));
            }
        });
    }

    private static void assertSeries(Recurrence recurrence, String format, String times) {
        long[] due = Stream.of(times.split(" "))
                .mapToLong(time ->
                        OffsetDateTime.parse(format.formatted(time)).toInstant().toEpochMilli())
                .toArray();
        for (int i = 1; i < due.length; i++) {
            assertThat(recurrence.next(due[i - 1], 0)).isEqualTo(due[i]);
            assertThat(recurrence.latest(due[i], 0)).isEqualTo(due[i]);
            assertThat(recurrence.latest(due[i] - 1, 0)).isEqualTo(due[i - 1]);
        }
    }

    private record Field(String text, IntPredicate matches) {

        static Field random(Random random, int first, int last) {
            int a = random.nextInt(first, random.nextBoolean() ? 4 : last + 1);
            int b = random.nextInt(first, last + 1);
            int step = random.nextInt(1, 7);
            return switch (random.nextInt(5)) {
                case 0 -> new Field("*", value -> true);
                case 1 -> new Field(a + "," + b, value -> value == a || value == b);
                case 2 -> new Field("*/" + step, value -> (value - first) % step == 0);
                case 3 -> new Field(a + "/" + step, value -> value >= a && (value - a) % step == 0);
                default ->
                    new Field(a + "-" + b, value -> a <= b ? value >= a && value <= b : value >= a || value <= b);
            };
        }

        boolean hasRepeatingStep() {
            return text.contains("/") && IntStream.range(0, 60).filter(matches).count() > 1;
        }

        boolean matchesAllBelow(int end) {
            return IntStream.range(0, end).allMatch(matches);
        }
    }
}
