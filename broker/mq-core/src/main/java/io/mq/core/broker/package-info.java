/**
 * The broker's operations as used by the gRPC and REST APIs, and the code that assembles a broker from its components.
 */
package io.mq.core.broker;
