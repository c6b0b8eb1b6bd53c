/** One segment file: its batches, its indexes and its open file handles. */
package io.mq.core.storage.segment;
