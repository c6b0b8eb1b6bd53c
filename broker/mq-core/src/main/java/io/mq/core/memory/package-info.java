/** The node's memory budget: named shares of the heap and of direct memory, and what is charged to each. */
package io.mq.core.memory;
