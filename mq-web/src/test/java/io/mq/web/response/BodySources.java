package io.mq.web.response;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

public final class BodySources {

    private BodySources() {}

    public static String text(BodySource source) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (ByteBuffer piece = source.next().join();
                piece != null;
                piece = source.next().join()) {
            bytes.write(piece.array(), piece.arrayOffset() + piece.position(), piece.remaining());
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
