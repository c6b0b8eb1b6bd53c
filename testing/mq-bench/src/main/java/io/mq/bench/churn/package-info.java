/** Measures a node's memory while clients connect and disconnect. */
package io.mq.bench.churn;
