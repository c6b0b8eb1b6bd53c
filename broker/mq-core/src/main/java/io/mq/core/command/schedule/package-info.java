/** The commands of repeating schedules. */
package io.mq.core.command.schedule;
