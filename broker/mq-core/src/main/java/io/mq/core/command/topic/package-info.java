/** The commands that create, change and delete topics. */
package io.mq.core.command.topic;
