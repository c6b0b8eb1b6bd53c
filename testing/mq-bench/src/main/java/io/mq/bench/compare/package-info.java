/** Compares a measured rate with a baseline. */
package io.mq.bench.compare;
