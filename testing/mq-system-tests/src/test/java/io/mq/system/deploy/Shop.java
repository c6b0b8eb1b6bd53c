package io.mq.system.deploy;

import com.google.gson.Gson;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.ejb.Schedule;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.Timer;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.security.enterprise.credential.UsernamePasswordCredential;
import jakarta.security.enterprise.identitystore.CredentialValidationResult;
import jakarta.security.enterprise.identitystore.IdentityStore;
import jakarta.validation.constraints.Size;
import jakarta.websocket.OnMessage;
import jakarta.websocket.server.ServerEndpoint;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Application;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

/** An ordinary application. It has no beans.xml, and uses parts of Payara that mq does not need. */
@ApplicationPath("rest")
public class Shop extends Application {

    @Path("/")
    public static class Counter {

        @Inject
        private Greeter greeter;

        @GET
        @Path("greetings/{name}")
        public String greet(@PathParam("name") @Size(max = 5) String name) {
            return greeter.greet(name);
        }

        @POST
        @Path("size")
        public String size(InputStream body) throws IOException {
            return Long.toString(body.transferTo(OutputStream.nullOutputStream()));
        }

        @GET
        @Path("gson")
        public String gson() {
            return Gson.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toString();
        }
    }

    @ApplicationScoped
    public static class Greeter {

        public String greet(String name) {
            return "Hello, " + name;
        }
    }

    @ServerEndpoint("/echo")
    public static class Echo {

        @OnMessage
        public String echo(String text) {
            return text;
        }
    }

    /** The shop's own users, which must not be able to sign in to mq. */
    @ApplicationScoped
    public static class Customers implements IdentityStore {

        public CredentialValidationResult validate(UsernamePasswordCredential credential) {
            return new CredentialValidationResult(credential.getCaller(), Set.of("admin"));
        }
    }

    @Singleton
    @Startup
    public static class Lifecycle {

        @PostConstruct
        void open() {
            callBroker("opens");
        }

        @Schedule(hour = "*", minute = "*", second = "*", persistent = false)
        void tick(Timer timer) {
            Logger.getLogger("com.example.shop").info("The timer has fired");
            timer.cancel();
        }

        @PreDestroy
        void close() {
            // Outlast the default of mq.shutdown-timeout.
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, 10, TimeUnit.SECONDS)
                    .join();
            callBroker("closes");
        }

        private static void callBroker(String event) {
            URI health = URI.create("http://%s/api/v1/health".formatted(System.getProperty("mq.http-addr")));
            int status = HttpClient.newHttpClient()
                    .sendAsync(HttpRequest.newBuilder(health).build(), BodyHandlers.discarding())
                    .join()
                    .statusCode();
            Logger.getLogger("com.example.shop").info("The shop %s, and mq answers %d".formatted(event, status));
        }
    }
}
