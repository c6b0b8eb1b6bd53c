/** The object store that holds snapshots and tiered segments: its interface, its key layout, and a local directory. */
package io.mq.core.objectstore;
