/**
 * Scans the part of a log that a queue has not read yet, and admits some of its messages early: urgent ones, and those
 * behind busy keys.
 */
package io.mq.core.queue.scan;
