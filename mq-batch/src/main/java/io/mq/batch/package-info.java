/**
 * Records and the batch format. Producers, the wire protocol, the files on disk and consumers all use this one format.
 */
package io.mq.batch;
