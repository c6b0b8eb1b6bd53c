/** The commands for snapshots, restores and tiered storage. */
package io.mq.core.command.store;
