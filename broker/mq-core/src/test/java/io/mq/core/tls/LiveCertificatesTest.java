package io.mq.core.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.tls.LiveCertificates.Contents;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LiveCertificatesTest {

    private static final String PASSWORD = "of-no-worth";

    private static Contents ninetyDays;

    /** This certificate becomes valid ten days after the ninety-day certificate. */
    private static Contents sixDays;

    private final Queue<Contents> files = new ArrayDeque<>();
    private Instant now;

    @BeforeAll
    static void create(@TempDir Path directory) throws Exception {
        ninetyDays = certificate(directory.resolve("long.p12"), "+0d", 90);
        sixDays = certificate(directory.resolve("short.p12"), "+10d", 6);
    }

    private static Contents certificate(Path file, String start, int days) throws Exception {
        TestAuthority.keytool(file, "own", "-startdate", start, "-validity", Integer.toString(days));
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, PASSWORD.toCharArray());
        }
        PrivateKey key = (PrivateKey) store.getKey("own", PASSWORD.toCharArray());
        return new Contents(
                new Identity(key, List.of((X509Certificate) store.getCertificate("own"))), Authorities.NONE);
    }

    private LiveCertificates serving(Contents contents) {
        files.add(contents);
        return new LiveCertificates("mq.tls.certificate", () -> Optional.ofNullable(files.poll()), () -> now);
    }

    private static Instant startOf(Contents contents) {
        return contents.identity().chain().get(0).getNotBefore().toInstant();
    }

    /**
     * Offers the six-day certificate for reloading before it is valid, and returns the problem that is reported, if
     * any. {@code early} is the time left until it becomes valid. Also checks that it is used from then on.
     */
    private Optional<String> problemWhileEarlyBy(Duration early) {
        LiveCertificates live = serving(ninetyDays);
        now = startOf(sixDays).minus(early);
        files.add(sixDays);
        live.refresh();
        live.refresh();
        assertThat(live.contents()).isSameAs(ninetyDays);
        Optional<String> problem = live.problem();

        now = startOf(sixDays);
        live.refresh();
        assertThat(live.contents()).isSameAs(sixDays);
        assertThat(live.problem()).isEmpty();
        return problem;
    }

    @Test
    void certificateValidInSecondsIsDeferredWithoutWarning() {
        assertThat(problemWhileEarlyBy(Duration.ofSeconds(5))).isEmpty();
    }

    @Test
    void certificateValidTomorrowIsDeferredWithWarning() {
        assertThat(problemWhileEarlyBy(Duration.ofDays(1)).orElseThrow()).contains("is valid from");
    }

    @Test
    void expiryWarningScalesWithTheLifetime() {
        assertWarns(ninetyDays, Duration.ofDays(21), "expires in 20 days");
        assertWarns(sixDays, Duration.ofHours(36), "expires in 35 hours");
    }

    private void assertWarns(Contents contents, Duration notice, String text) {
        LiveCertificates live = serving(contents);
        now = contents.expiresAt().minus(notice);
        assertThat(live.renewalDue()).isEqualTo(now);
        assertThat(live.problem()).isEmpty();

        now = now.plusSeconds(1);
        assertThat(live.problem().orElseThrow()).contains(text);
    }
}
