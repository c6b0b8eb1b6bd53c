package io.mq.ejb.startup;

import jdk.jfr.FlightRecorder;
import jdk.jfr.FlightRecorderListener;

/** Removes the listener that Netty leaves with the Flight Recorder, which would keep an undeployed mq in memory. */
final class RecorderListeners {

    private RecorderListeners() {}

    /** Netty keeps no reference to its listener. The JDK compares each listener with the argument's {@code equals}. */
    static void removeThoseOf(ClassLoader loader) {
        if (ModuleLayer.boot().findModule("jdk.jfr").isPresent()) {
            new LoadedBy(loader).removeAll();
        }
    }

    /** Equals every listener of a class loader. A class of its own, because a JRE may lack the Flight Recorder. */
    private record LoadedBy(ClassLoader loader) implements FlightRecorderListener {

        void removeAll() {
            while (FlightRecorder.removeListener(this)) {
                // Each call removes one listener.
            }
        }

        @Override
        @SuppressWarnings("EqualsGetClass") // The listener's class only leads to its loader.
        public boolean equals(Object listener) {
            return listener != null && loader.equals(listener.getClass().getClassLoader());
        }

        @Override
        public int hashCode() {
            return loader.hashCode();
        }
    }
}
