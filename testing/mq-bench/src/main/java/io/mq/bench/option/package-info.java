/** Option converters and output formatting shared by all benchmarks. */
package io.mq.bench.option;
