/** Snapshots in the object store: their format, and how they are uploaded, listed, verified and pruned. */
package io.mq.core.backup;
