/** Value types for consumer groups and their settings. */
package io.mq.core.message.group;
