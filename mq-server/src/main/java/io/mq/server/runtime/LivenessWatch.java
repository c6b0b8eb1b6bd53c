package io.mq.server.runtime;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.ObjectName;

/** Polls the liveness that the application's {@code LivenessReport} publishes if {@code mq.exit-on-failure} is set. */
final class LivenessWatch {

    private LivenessWatch() {}

    /** Starts watching, and runs {@code onFailure} at most once. Call this after mq is deployed. */
    static void start(Runnable onFailure) {
        Thread thread = new Thread(() -> watch(onFailure), "mq-liveness");
        thread.setDaemon(true);
        thread.start();
    }

    static void watch(Runnable onFailure) {
        try {
            while (isLive()) {
                TimeUnit.SECONDS.sleep(1);
            }
            onFailure.run();
        } catch (InstanceNotFoundException e) {
            // The node is configured to keep running after a failure.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (JMException e) {
            throw new IllegalStateException("cannot read the broker's liveness", e);
        }
    }

    private static boolean isLive() throws JMException {
        return (Boolean) ManagementFactory.getPlatformMBeanServer()
                .getAttribute(new ObjectName("io.mq:type=Liveness"), "AsBoolean");
    }
}
