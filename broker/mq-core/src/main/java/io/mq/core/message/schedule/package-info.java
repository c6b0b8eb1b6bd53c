/** Value types for repeating schedules. */
package io.mq.core.message.schedule;
