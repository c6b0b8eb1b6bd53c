/** A shard's state for the object store and snapshots, and the retention hold after a restore. */
package io.mq.core.state.store;
