/** Computes when a repeating schedule is due, from a cron expression or an interval. */
package io.mq.core.repeating;
