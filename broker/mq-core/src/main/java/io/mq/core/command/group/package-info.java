/** The commands for consumer groups: their settings, offsets and assignments. */
package io.mq.core.command.group;
