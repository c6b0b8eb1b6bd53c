package io.mq.core.broker;

/**
 * The CDI event that precedes the launcher's undeployment of mq. Its observers finish their calls while the HTTP
 * requests finish, so that all share one grace period.
 */
public record ShutdownStarted() {}
