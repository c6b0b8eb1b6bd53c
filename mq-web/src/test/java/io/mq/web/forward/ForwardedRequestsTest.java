package io.mq.web.forward;

import io.mq.core.cluster.Leadership;
import io.mq.web.RequestsContract;
import io.mq.web.WebFixture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;

/** A follower accepts and rejects the same requests as the leader. */
class ForwardedRequestsTest extends RequestsContract {

    @TempDir
    private static Path leaderDirectory;

    @TempDir
    private static Path directory;

    private WebFixture leader;
    private WebFixture fixture;

    @Override
    public InetSocketAddress server() throws IOException {
        leader = new WebFixture(leaderDirectory, Leadership.ALONE);
        fixture = leader.follower(directory);
        return fixture.address();
    }

    @AfterAll
    void stop() throws IOException {
        fixture.close();
        leader.close();
    }
}
