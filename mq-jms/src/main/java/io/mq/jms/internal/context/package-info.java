/**
 * The simplified API, built on the classic {@code jakarta.jms} interfaces so that it also works over the resource
 * adapter's connection handles.
 */
package io.mq.jms.internal.context;
