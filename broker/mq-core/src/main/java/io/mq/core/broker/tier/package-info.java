/** Tiered storage: uploads complete segments to the object store, and evicts their local copies. */
package io.mq.core.broker.tier;
