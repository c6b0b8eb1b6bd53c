/** The commands that change durable state, their binary encoding, and the interface of the state machine. */
package io.mq.core.command;
