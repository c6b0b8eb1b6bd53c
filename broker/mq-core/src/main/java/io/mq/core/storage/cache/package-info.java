/** Caches for reads: the newest batches in memory, and downloaded segments on disk. */
package io.mq.core.storage.cache;
