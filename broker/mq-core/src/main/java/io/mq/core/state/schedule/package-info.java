/** The stored state of repeating schedules. */
package io.mq.core.state.schedule;
