/** Partition logs on disk: segments, indexes, retention, scrubbing and the layout of the data directory. */
package io.mq.core.storage;
