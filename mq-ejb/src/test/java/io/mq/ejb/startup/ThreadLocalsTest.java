package io.mq.ejb.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class ThreadLocalsTest {

    private static final ThreadLocal<Object> OWN = new ThreadLocal<>();
    private static final ThreadLocal<Object> OTHER = new ThreadLocal<>();

    @Test
    void removesOnlyTheValuesOfOneLoaderFromAnotherThread() throws InterruptedException {
        ClassLoader application = new ClassLoader() {};
        OWN.set(Proxy.newProxyInstance(application, new Class<?>[0], (proxy, method, arguments) -> null));
        OTHER.set(this);

        Thread undeploying = new Thread(() -> ThreadLocals.removeValuesOf(application));
        undeploying.start();
        undeploying.join();

        assertThat(OWN.get()).isNull();
        assertThat(OTHER.get()).isSameAs(this);
    }
}
