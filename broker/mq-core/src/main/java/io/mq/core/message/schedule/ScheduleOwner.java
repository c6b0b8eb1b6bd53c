package io.mq.core.message.schedule;

/**
 * The caller who last declared a schedule, and with whose permissions it publishes.
 *
 * @param user empty for an anonymous caller
 * @param identity how the caller signed in, encoded by the session layer; contains no secret
 */
public record ScheduleOwner(String user, String identity) {}
