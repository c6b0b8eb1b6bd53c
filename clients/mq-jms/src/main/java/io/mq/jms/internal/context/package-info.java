/**
 * The simplified API, built on the classic {@code jakarta.jms} interfaces so that it also works over the resource
 * adapter's connection handles. Sessions and consumers must also implement {@link io.mq.jms.internal.spi}'s interfaces.
 */
package io.mq.jms.internal.context;
