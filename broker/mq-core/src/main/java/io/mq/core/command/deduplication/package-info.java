/** The commands for publishes with a deduplication id. */
package io.mq.core.command.deduplication;
