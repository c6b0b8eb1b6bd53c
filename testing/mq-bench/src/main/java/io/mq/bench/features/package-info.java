/** Measures what each feature costs the server through each API, and how that cost grows with the input. */
package io.mq.bench.features;
