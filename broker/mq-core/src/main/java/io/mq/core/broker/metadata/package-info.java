/** Divides the memory share for metadata, so that the state of some clients cannot lock out the others. */
package io.mq.core.broker.metadata;
