package io.mq.core.error;

import java.lang.management.ManagementFactory;
import java.util.function.BooleanSupplier;
import javax.management.JMException;
import javax.management.ObjectName;
import javax.management.StandardMBean;

/**
 * Lets the launcher read the broker's liveness, through JMX because they share only JDK classes. Only the launcher ends
 * the process, so mq never ends a server that it was deployed to.
 */
public final class LivenessReport {

    private LivenessReport() {}

    /** Asks the launcher, if there is one, to stop the node once {@code isLive} returns false. Call this at most once. */
    public static void exitUnless(BooleanSupplier isLive) {
        if (!StartupReport.hasLauncher()) {
            return;
        }
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .registerMBean(
                            new StandardMBean(isLive, BooleanSupplier.class), new ObjectName("io.mq:type=Liveness"));
        } catch (JMException e) {
            throw new IllegalStateException("cannot report the broker's liveness to the launcher", e);
        }
    }
}
