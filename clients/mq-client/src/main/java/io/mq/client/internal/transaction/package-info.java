/** Buffers transactions, sends each in one call, resolves lost responses, and keeps the branches of XA transactions. */
package io.mq.client.internal.transaction;
