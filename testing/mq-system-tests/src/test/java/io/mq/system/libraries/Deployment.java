package io.mq.system.libraries;

import io.grpc.ManagedChannel;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.AdminServiceGrpc.AdminServiceBlockingStub;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.testkit.process.Login;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The nodes that a scenario uses, with a channel to the last one on which it checks what the libraries did. */
record Deployment(List<String> addresses, Login login, ManagedChannel channel) implements AutoCloseable {

    static Deployment of(List<String> addresses, Login login) {
        String last = addresses.getLast();
        return new Deployment(addresses, login, login.channel(last).build());
    }

    MessageQueueServiceBlockingStub calls() {
        channel.resetConnectBackoff();
        return MessageQueueServiceGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    AdminServiceBlockingStub admin() {
        return AdminServiceGrpc.newBlockingStub(channel).withWaitForReady().withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    /** Returns a driver's options, which sign in with the login's password unless the overrides have a token. */
    Map<String, Object> clientOptions(Map<String, Object> overrides) throws IOException {
        // The timeout outlasts a restart on a loaded machine.
        Map<String, Object> options = new HashMap<>(Map.of("addresses", addresses, "timeout", 150_000));
        login.authorities().ifPresent(file -> options.put("ca", file.toString()));
        if (login.user().isPresent() && !overrides.containsKey("token") && !overrides.containsKey("tokenFile")) {
            options.put("user", login.user().orElseThrow());
            options.put(
                    "password", Files.readString(login.secret().orElseThrow()).strip());
        }
        options.putAll(overrides);
        return options;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
