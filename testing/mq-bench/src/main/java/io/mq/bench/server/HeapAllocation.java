package io.mq.bench.server;

import io.mq.testkit.process.Jcmd;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Optional;
import javax.management.JMException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Counts the heap bytes that a local JVM allocates. It uses JMX, and so works with any build. Not thread-safe. */
public final class HeapAllocation implements Closeable {

    /** The system properties with which a server directs JMX clients to loopback instead of its host name. */
    public static final Map<String, String> ON_LOOPBACK = Map.of("java.rmi.server.hostname", "127.0.0.1");

    /** Enough that at least one reading meets neither class loading nor background work. */
    private static final int CALIBRATION_READINGS = 30;

    private final JMXConnector connector;
    private long bytesPerReading = Long.MAX_VALUE;
    private long readings;

    private HeapAllocation(JMXConnector connector) {
        this.connector = connector;
    }

    /** Returns empty without a JDK. Attaching loads classes, so do it before a warm-up. */
    @SuppressWarnings("BanJNDI") // The URL comes from a server that the benchmark started.
    public static Optional<HeapAllocation> attach(long pid) throws IOException {
        Optional<Jcmd> jcmd = Jcmd.find();
        if (jcmd.isEmpty()) {
            return Optional.empty();
        }
        HeapAllocation allocation = new HeapAllocation(
                JMXConnectorFactory.connect(new JMXServiceURL(jcmd.get().startLocalAgent(pid))));
        allocation.calibrate();
        return Optional.of(allocation);
    }

    private void calibrate() throws IOException {
        for (int i = 0; i < CALIBRATION_READINGS; i++) {
            long before = read();
            bytesPerReading = Math.min(bytesPerReading, read() - before);
        }
    }

    /** Returns the bytes that all threads have allocated so far, less the garbage of these readings. */
    public long bytes() throws IOException {
        readings++;
        return read() - readings * bytesPerReading;
    }

    private long read() throws IOException {
        try {
            return (Long) connector
                    .getMBeanServerConnection()
                    .getAttribute(new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
        } catch (JMException e) {
            throw new IOException("cannot read the server's allocation: " + e, e);
        }
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
