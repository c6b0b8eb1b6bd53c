/** What a node with much waiting in it takes of heap, disk and time to start. */
package io.mq.bench.state;
