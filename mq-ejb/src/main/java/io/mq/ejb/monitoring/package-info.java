/** Health checks and metrics for operators. */
package io.mq.ejb.monitoring;
