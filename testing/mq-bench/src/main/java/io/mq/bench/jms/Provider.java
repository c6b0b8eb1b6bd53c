package io.mq.bench.jms;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;

/** The connection factories of a running broker. */
record Provider(ConnectionFactory factory, XAConnectionFactory xaFactory) {}
