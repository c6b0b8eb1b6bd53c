package io.mq.core.broker;

/**
 * The CDI event with which the web module tells the gRPC module to finish its calls, before the launcher undeploys mq.
 * HTTP requests finish in the meantime, so both share one grace period.
 */
public record ShutdownStarted() {}
