package io.mq.system;

import java.io.IOException;
import java.nio.file.Path;

class ConsumersOfOneShardIT extends ConsumersContract {

    @Override
    Servers start(Path directory) throws IOException {
        return Servers.cluster(directory, 1);
    }
}
