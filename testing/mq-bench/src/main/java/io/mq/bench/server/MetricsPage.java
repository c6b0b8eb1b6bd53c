package io.mq.bench.server;

import io.mq.bench.process.Polling;
import io.mq.testkit.process.Login;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalDouble;

/**
 * A snapshot of a server's {@code /metrics} page.
 *
 * @param text the page in Prometheus text format, with lines of the form {@code name{labels} value}
 */
public record MetricsPage(String text) {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int OK = 200;

    /** @param httpUrl the server's base URL, {@code http://host:port} */
    public static MetricsPage read(String httpUrl, Login login) throws IOException {
        URI uri = URI.create(httpUrl + "/metrics");
        try {
            HttpResponse<String> response =
                    login.http().send(login.request(uri).timeout(TIMEOUT).build(), BodyHandlers.ofString());
            if (response.statusCode() != OK) {
                throw new IOException("%s returned status %d instead of %d".formatted(uri, response.statusCode(), OK));
            }
            return new MetricsPage(response.body());
        } catch (InterruptedException e) {
            throw Polling.interrupted("reading " + uri);
        }
    }

    /**
     * Returns the sum of all series with the given name and label, or empty if there are none.
     *
     * @param label a label as it appears on the page, such as {@code area="heap"}, or an empty string for all series
     */
    public OptionalDouble sum(String name, String label) {
        double[] values = text.lines()
                .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                .filter(line -> line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .toArray();
        return values.length == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(Arrays.stream(values).sum());
    }
}
