/** Manages a queue worker's leases, listener threads and settlements. Not part of the public API. */
package io.mq.client.internal.worker;
