/** What the simplified API and the resource adapter need from sessions and consumers, beyond the classic API. */
package io.mq.jms.internal.spi;
