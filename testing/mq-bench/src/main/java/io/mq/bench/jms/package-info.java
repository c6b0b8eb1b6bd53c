/** Compares mq with Apache Artemis. The same code drives both through the Jakarta Messaging API. */
package io.mq.bench.jms;
