/** Finds messages in all partitions of a topic, in bounded steps and on threads that no consumer waits for. */
package io.mq.core.search;
