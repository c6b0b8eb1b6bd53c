/** JMH microbenchmarks that measure the time and allocations of individual components on the message path. */
package io.mq.bench.micro;
