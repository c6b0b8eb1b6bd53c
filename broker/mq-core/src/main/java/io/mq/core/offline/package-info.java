/** Commands that build a data directory while no node runs in it, and give the result a new identity. */
package io.mq.core.offline;
