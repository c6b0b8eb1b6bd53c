/** Value types for topics, partitions, consumer groups and their settings, and the rules for their names. */
package io.mq.core.message;
