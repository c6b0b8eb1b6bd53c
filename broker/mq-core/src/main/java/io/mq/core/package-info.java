/** The core of the broker, without the network APIs, the application server and the Raft implementation. */
package io.mq.core;
