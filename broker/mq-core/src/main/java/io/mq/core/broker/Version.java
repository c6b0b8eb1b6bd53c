package io.mq.core.broker;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** This node's version of mq, and the rule that a client library may not be newer. */
public final class Version {

    /**
     * In a request, this header has the library's version. The node that serves the request, as opposed to one that
     * forwards it, responds with {@link #ACCEPTED}. Libraries recognize 0.6.0 and older by the lack of that response.
     */
    public static final String CLIENT_HEADER = "mq-client-version";

    public static final String ACCEPTED = "accepted";

    /** Patch releases add nothing to the API, so only two numbers count. */
    private static final Pattern RELEASE = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})");

    private static final String CURRENT = read();

    private Version() {}

    static String current() {
        return CURRENT;
    }

    /** @throws BrokerException if the client is of a newer release, whose fields this node might ignore */
    public static void requireSupported(String client) {
        if (!client.equals(CURRENT) && Arrays.compare(release(client), release(CURRENT)) > 0) {
            int[] needed = release(client);
            throw BrokerException.of(
                    Reason.UPGRADE_UNFINISHED,
                    "this client needs mq %d.%d or newer, but the node runs %s; upgrade all nodes first, or use a client of their version"
                            .formatted(needed[0], needed[1], CURRENT));
        }
    }

    /** Returns no numbers for a text that is not a version, so that it counts as the oldest. */
    private static int[] release(String version) {
        Matcher numbers = RELEASE.matcher(version);
        return numbers.lookingAt()
                ? new int[] {Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2))}
                : new int[0];
    }

    private static String read() {
        Properties properties = new Properties();
        try (InputStream in = Version.class.getResourceAsStream("version.properties")) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty("version");
    }
}
