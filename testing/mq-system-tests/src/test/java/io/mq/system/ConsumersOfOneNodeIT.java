package io.mq.system;

import java.io.IOException;
import java.nio.file.Path;

class ConsumersOfOneNodeIT extends QueuesContract {

    @Override
    Servers start(Path directory) throws IOException {
        return Servers.single(directory);
    }
}
