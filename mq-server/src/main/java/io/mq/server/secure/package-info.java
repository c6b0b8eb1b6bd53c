/** The {@code secure} command, which creates certificates and the first administrator. */
package io.mq.server.secure;
