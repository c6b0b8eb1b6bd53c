/** The readers of layouts that the newest feature level no longer writes. */
package io.mq.core.command.legacy;
