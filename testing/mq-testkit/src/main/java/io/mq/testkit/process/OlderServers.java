package io.mq.testkit.process;

/**
 * Lets the Java library of this build use a server of the previous release, which it otherwise refuses. Upgrade runs and
 * benchmarks need that. They must use only features that this server has.
 */
public final class OlderServers {

    /** Read by the library's {@code VersionCheck}. */
    private static final String PROPERTY = "mq.test.older-server";

    private OlderServers() {}

    /** Applies to the rest of this JVM's life. */
    static void allow() {
        System.setProperty(PROPERTY, "true");
    }

    /** Returns the option that passes this JVM's choice on to a child JVM. */
    public static String jvmOption() {
        return "-D%s=%s".formatted(PROPERTY, Boolean.getBoolean(PROPERTY));
    }
}
