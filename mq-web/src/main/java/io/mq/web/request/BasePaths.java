package io.mq.web.request;

import java.net.URI;

/** The servlet paths of the JAX-RS applications. */
public final class BasePaths {

    public static final String API = "/api/v1";
    public static final String METRICS = "/metrics";

    private BasePaths() {}

    /** Removes the context root, such as {@code /mq}, from the start of a path. */
    public static String withinApplication(String path, String contextRoot) {
        return path.startsWith(contextRoot) ? path.substring(contextRoot.length()) : path;
    }

    /** Returns the context root in the base URI of the REST API. It is empty for the root context. */
    public static String contextRoot(URI apiBase) {
        return apiBase.getRawPath().substring(0, apiBase.getRawPath().lastIndexOf(API));
    }
}
