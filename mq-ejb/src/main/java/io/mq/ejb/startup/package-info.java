/** Creates the broker when the application starts, provides it for injection, and closes it at shutdown. */
package io.mq.ejb.startup;
