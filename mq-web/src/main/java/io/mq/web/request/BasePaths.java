package io.mq.web.request;

/** The servlet paths of the JAX-RS applications. */
public final class BasePaths {

    public static final String API = "/api/v1";
    public static final String METRICS = "/metrics";

    private BasePaths() {}
}
