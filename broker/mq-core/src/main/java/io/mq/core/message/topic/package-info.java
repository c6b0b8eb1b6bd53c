/** Value types for topics, their settings and their placement. */
package io.mq.core.message.topic;
