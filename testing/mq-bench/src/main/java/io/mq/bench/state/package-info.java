/** Measures the heap use, disk use and restart time of a node that holds many pending messages. */
package io.mq.bench.state;
