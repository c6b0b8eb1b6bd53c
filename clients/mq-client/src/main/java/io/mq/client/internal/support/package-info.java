/** Errors, protobuf conversions and small utilities that the other packages share. Not part of the public API. */
package io.mq.client.internal.support;
