/**
 * Partition logs on disk: appends, reads, recovery, retention and rewrites. A log builds on the sub-packages
 * {@code directory}, {@code segment} and {@code cache}, and {@code repair} builds on the log.
 */
package io.mq.core.storage;
