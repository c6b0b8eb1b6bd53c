package io.mq.core.task;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep the JVM running. */
public final class DaemonThreads {

    private DaemonThreads() {}

    public static ThreadFactory named(String name) {
        return Thread.ofPlatform().name(name).daemon().factory();
    }
}
