package io.mq.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.SubscribeRequest;
import java.io.IOException;
import java.util.Iterator;

/** The tests of the connection pages, which {@link ConsoleIT} runs on its server. */
final class ConnectionConsoleChecks {

    private static final String USER_AGENT = "<b>packer</b>/2.1";

    private static final String OVERFLOW_WITH_LONG_NAMES = """
            const table = document.querySelector('.table');
            const row = table.querySelector('tbody tr').cloneNode(true);
            row.querySelectorAll('.short bdi').forEach(text => text.append('x'.repeat(100)));
            table.querySelector('tbody').append(row);
            const overflow = table.scrollWidth - table.clientWidth;
            row.remove();
            return overflow;
            """;

    private ConnectionConsoleChecks() {}

    static void findAndClose(Browser browser, Api api, ManagedChannelBuilder<?> builder) throws IOException {
        api.createTopic("trolley");
        api.publish("trolley", "one");
        ManagedChannel channel = builder.userAgent(USER_AGENT).build();
        try {
            Iterator<Message> messages = MessageQueueServiceGrpc.newBlockingStub(channel)
                    .subscribe(SubscribeRequest.newBuilder()
                            .setTopic("trolley")
                            .setConsumerGroup("porters")
                            .build());
            messages.next();
            browser.open("connections").sees("porters (trolley)", USER_AGENT).checkOnEachScreen("connections");
            browser.use(ScreenProfile.WIDE_LIGHT)
                    .fill("Filter by any text", "porters")
                    .sees("1 connection");
            assertThat(browser.run(OVERFLOW_WITH_LONG_NAMES)).isEqualTo(0L);
            browser.press((String) browser.run("return document.querySelector('tbody a').textContent"));
            browser.sees("Consume trolley porters 1", USER_AGENT).check("connection");
            browser.press("Close connection").sees("other members of porters").check("connection-close");
            browser.confirm("Close connection").sees("Publishes Consumes").seesNo("porters (trolley)");

            assertThatThrownBy(messages::next).hasMessageContaining("an operator closed");
        } finally {
            channel.shutdownNow();
        }
        api.send("DELETE", "/api/v1/topics/trolley", "");
    }
}
