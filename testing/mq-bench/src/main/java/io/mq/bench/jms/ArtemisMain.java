package io.mq.bench.jms;

/** The main class of the Artemis process. It uses reflection, because only that process has Artemis' jars. */
final class ArtemisMain {

    private ArtemisMain() {}

    /** @param args the URI of {@code broker.xml} */
    public static void main(String[] args) throws ReflectiveOperationException, InterruptedException {
        Class<?> type = Class.forName("org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ");
        Object broker = type.getConstructor().newInstance();
        type.getMethod("setConfigResourcePath", String.class).invoke(broker, args[0]);
        type.getMethod("start").invoke(broker);
        Thread.currentThread().join();
    }
}
