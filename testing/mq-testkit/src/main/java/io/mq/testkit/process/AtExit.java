package io.mq.testkit.process;

/** A shutdown hook that runs when the JVM exits, including on Ctrl-C. Closing this object removes the hook. */
public final class AtExit implements AutoCloseable {

    private final Thread hook;

    private AtExit(Thread hook) {
        this.hook = hook;
    }

    /** Registers a cleanup task. Other threads may still be using the resources when the task runs. */
    public static AtExit run(String name, Runnable what) {
        Thread hook = new Thread(what, name);
        Runtime.getRuntime().addShutdownHook(hook);
        return new AtExit(hook);
    }

    /** Removes the hook. */
    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, so the hook can no longer be removed and will run.
        }
    }
}
