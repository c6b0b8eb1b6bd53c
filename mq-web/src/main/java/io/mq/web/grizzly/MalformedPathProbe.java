package io.mq.web.grizzly;

import io.mq.web.request.OtherApplications;
import java.util.regex.Pattern;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.http.server.HttpServerProbe;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.http.util.RequestURIRef;

/**
 * Escapes paths that contain an invalid percent-encoding (such as {@code /t%ZZ}), a zero byte or a backslash. Grizzly
 * would otherwise answer such a request itself, with status 200 or an unexplained error. The escaped path reaches mq's
 * resources, which find the name in it or reject it with a helpful message.
 */
public final class MalformedPathProbe extends HttpServerProbe.Adapter {

    private static final Pattern BARE = Pattern.compile("%(?![0-9A-Fa-f]{2})|%(?=00|5[Cc])");

    /** The first dot of a name such as {@code ...} or {@code a/../b}, which Payara would take for path syntax. */
    private static final Pattern DOT_IN_NAME = Pattern.compile("\\.(?:(?<=/\\.)(?=\\.\\.|\\.?%2[Ff])|(?<=%2[Ff]\\.))");

    /**
     * The first dot of a final {@code .} or {@code ..}. Grizzly would append a slash in place, which overflows its
     * buffer unless an earlier request with a longer path has enlarged it.
     */
    private static final Pattern FINAL_DOTS = Pattern.compile("(?i)(/|%2F)(?:\\.|%2E)(?=(?:\\.|%2E)?\\z)");

    @Override
    @SuppressWarnings("rawtypes") // The overridden method uses a raw type.
    public void onRequestReceiveEvent(HttpServerFilter filter, Connection connection, Request request) {
        RequestURIRef path = request.getRequest().getRequestURIRef();
        String sent = path.getURI();
        String readable = BARE.matcher(sent.replace("\\", "%5C")).replaceAll("%25");
        readable = DOT_IN_NAME.matcher(readable).replaceAll("%252E");
        readable = FINAL_DOTS.matcher(readable).replaceFirst("$1%252E");
        if (!readable.equals(sent) && !OtherApplications.serve(sent)) {
            path.setURI(readable);
        }
    }
}
