/** The commands that open and expire idempotent producers. */
package io.mq.core.command.producer;
