/**
 * What all commands share, and the interface of the state machine. The commands are in sub-packages by subject, and
 * {@code io.mq.core.state} is divided by the same subjects.
 */
package io.mq.core.command;
