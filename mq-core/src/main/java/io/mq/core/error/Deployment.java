package io.mq.core.error;

/** Separates what ends with this application from what belongs to its server, which may deploy mq many times. */
public final class Deployment {

    private Deployment() {}

    /** Returns true if a library's class comes from mq's archive, and false if the server shares its own copy. */
    public static boolean contains(Class<?> library) {
        return library.getClassLoader() == Deployment.class.getClassLoader();
    }
}
