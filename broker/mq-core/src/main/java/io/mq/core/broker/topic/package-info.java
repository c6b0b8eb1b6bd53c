/** Creates, alters, lists, deletes and shreds topics, and propagates these changes to all shards. */
package io.mq.core.broker.topic;
