/** Finds damage in local segments, and repairs it from copies that the caller supplies. */
package io.mq.core.storage.repair;
