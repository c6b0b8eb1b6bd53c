package io.mq.web.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.memory.MemoryLimits;
import io.mq.core.memory.Share;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UploadTest {

    private static final long MIB = 1 << 20;
    private static final long BODY_BYTES_MAX = 11 * MIB;

    private final MemoryBudget memory = new MemoryBudget(new MemoryLimits(
            256 * MIB, Map.of(Share.HTTP_REQUESTS, 9 * MIB, Share.HTTP_RESPONSES, 9 * MIB), Optional.empty()));
    private final MemoryAccount requests = memory.account(Share.HTTP_REQUESTS);
    private final Exchanges exchanges = new Exchanges(memory, Runnable::run, 100);
    private final ByteBuffer mebibyte = ByteBuffer.allocate((int) MIB);

    @Test
    void onlyOneUploadAtATimeExceedsTheShare() {
        for (Exchange exchange : startLargestUploads(4)) {
            assertThat(requests.used()).isEqualTo(Upload.COPIES * BODY_BYTES_MAX);
            exchange.close();
        }
        assertThat(requests.used()).isZero();
    }

    @Test
    void uploadKeepsItsPlaceInAnAdvancingQueueFor25Seconds() {
        List<Exchange> uploads = startLargestUploads(5);
        for (Exchange served : uploads.subList(0, 3)) {
            passSeconds(8);
            served.close();
        }
        assertThat(uploads).allMatch(upload -> upload.refusal().isEmpty());

        passSeconds(1);

        assertThat(uploads).filteredOn(upload -> upload.refusal().isPresent()).containsExactly(uploads.get(4));
    }

    @Test
    void uploadInABlockedQueueIsRefusedAfter10Seconds() {
        Exchange waiting = startLargestUploads(2).get(1);
        passSeconds(9);
        assertThat(waiting.refusal()).isEmpty();

        passSeconds(1);

        assertThat(waiting.refusal().orElseThrow()).hasMessageContaining("'http-requests'");
        assertThat(requests.waiting()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1024, 29, 1024", "1024, 30, 65", "64, 60, 64", "1025, 0, 65", "-1, 0, 1025"})
    void discardingIsLimitedInSizeAndTime(long declaredMib, int pauseSeconds, int expectedMib) {
        Upload upload = upload(exchanges.begin(new OpenChannel()), declaredMib * MIB);
        upload.add(mebibyte.clear());
        passSeconds(pauseSeconds);

        int readMib = 1;
        for (; readMib != declaredMib && !upload.isAbandoned(); readMib++) {
            upload.add(mebibyte.clear());
        }

        assertThat(readMib).isEqualTo(expectedMib);
    }

    /** The first upload gets its memory, and the others queue behind it. */
    private List<Exchange> startLargestUploads(int count) {
        List<Exchange> started = Stream.generate(() -> exchanges.begin(new OpenChannel()))
                .limit(count)
                .toList();
        requests.charge(requests.limit());
        for (Exchange exchange : started) {
            Upload upload = upload(exchange, BODY_BYTES_MAX);
            upload.add(ByteBuffer.allocate(200_000));
            assertThat(upload.whenReadyForMore()).isNotDone();
        }
        requests.release(requests.limit());
        return started;
    }

    private static Upload upload(Exchange exchange, long declaredBytes) {
        return new Upload(exchange, declaredBytes, BODY_BYTES_MAX, () -> CompletableFuture.completedFuture(null));
    }

    private void passSeconds(int seconds) {
        for (long tick = 0; tick < Duration.ofSeconds(seconds).dividedBy(StallDetector.TICK); tick++) {
            exchanges.check();
        }
    }
}
