/** Starts, secures, inspects and stops a server process. */
package io.mq.testkit.process;
