package io.mq.system.ageing;

import io.mq.client.Admin;
import io.mq.client.MqClient;
import io.mq.client.MqException;
import io.mq.system.TcpProxy;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * One short-lived client's stay.
 *
 * @param name a name that was never used before, for whatever the client creates
 * @param admin the operator's connection
 * @param proxies opens a proxy that outlives the visit, because a client may finish closing in the background
 * @param deadEndPort a gRPC server without services, to which a crashed client is redirected. Its errors are final, so
 *     the client closes without retries, and without the node noticing
 */
record Visit(
        AgeingNode node,
        String name,
        RandomGenerator random,
        Admin admin,
        Callable<TcpProxy> proxies,
        int deadEndPort) {

    /** The topic that visitors share. It has a new message every day. */
    static final String TOPIC = "shared";

    interface Script<T> {
        void run(T subject) throws Exception;
    }

    void withClient(Script<MqClient> script) throws Exception {
        connect(address -> AgeingNode.client(address).build(), script);
    }

    void withJms(Script<JMSContext> script) throws Exception {
        connect(address -> node.jms(address).createContext(JMSContext.SESSION_TRANSACTED), script);
    }

    /** Runs a client, which crashes at the end in two of three visits. */
    <T extends AutoCloseable> void connect(Function<String, T> open, Script<T> script) throws Exception {
        TcpProxy proxy = proxies.call();
        T client = open.apply(proxy.address());
        boolean hasCrashed = false;
        try {
            script.run(client);
            if (random.nextInt(3) > 0) {
                proxy.redirect(deadEndPort);
                hasCrashed = true;
            }
        } finally {
            close(client, hasCrashed);
        }
    }

    private static void close(AutoCloseable client, boolean hasCrashed) throws Exception {
        try {
            client.close();
        } catch (MqException | JMSRuntimeException e) {
            if (!hasCrashed) {
                throw e;
            }
        }
    }
}
