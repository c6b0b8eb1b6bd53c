package io.mq.cli.node;

import io.grpc.Status.Code;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.client.MqClient;
import io.mq.client.MqException;
import java.util.List;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The way to a node's streams. Loading it takes most of a second, so only commands that move many messages do. */
public final class Grpc {

    private Grpc() {}

    /** Without the codes before it, which are for programs, and without the dump of a foreign answer behind it. */
    public static String inWords(Throwable failure) {
        return failure.getMessage().replaceAll("(?s)^[A-Z_ ]+: |\\n.*", "");
    }

    /** Lends a client of the node that {@code rest} asks, signed in the same way. */
    public static <T> T with(RestClient rest, Function<MqClient, T> work) {
        // The client would log, with a stack trace, what the command is about to say in one line.
        Logger.getLogger("").setLevel(Level.SEVERE);
        Target target = rest.target();
        String address =
                target.grpc().orElseGet(() -> rest.get(Route.of("endpoints")).text("grpc"));
        MqClient.Builder builder = MqClient.forAddresses(List.of(address));
        // Whoever has asked for TLS is never led to plain text.
        if (Target.hasTls(target.server())) {
            target.authorities().ifPresentOrElse(builder::tls, builder::tls);
        }
        target.credentials()
                .ifPresent(who -> who.user()
                        .ifPresentOrElse(name -> builder.user(name, who.secret()), () -> builder.token(who.secret())));
        try (MqClient client = builder.build()) {
            return work.apply(client);
        } catch (MqException e) {
            if (e.code() == Code.DATA_LOSS) {
                throw new DamageException(inWords(e), Json.empty());
            }
            throw ExitException.failed(
                    e.reason().isEmpty()
                            ? "gRPC at %s fails: %s; --grpc names another address".formatted(address, inWords(e))
                            : inWords(e));
        }
    }
}
