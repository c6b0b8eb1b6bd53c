package io.mq.grpc.transport;

import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;

/**
 * The codecs that clients may use to compress requests. These are the codecs that the gRPC specification names and that
 * gRPC clients offer.
 */
public enum Decompressors implements Decompressor {
    GZIP("gzip") {
        @Override
        InputStream open(InputStream compressed) throws IOException {
            return new GZIPInputStream(compressed);
        }
    },

    /** The zlib format, RFC 1950. */
    DEFLATE("deflate") {
        @Override
        InputStream open(InputStream compressed) {
            return new InflaterInputStream(compressed);
        }
    };

    public static final DecompressorRegistry ALL = DecompressorRegistry.emptyInstance()
            .with(GZIP, true)
            .with(DEFLATE, true)
            .with(Codec.Identity.NONE, false);

    private final String encoding;

    Decompressors(String encoding) {
        this.encoding = encoding;
    }

    abstract InputStream open(InputStream compressed) throws IOException;

    @Override
    public String getMessageEncoding() {
        return encoding;
    }

    /**
     * Returns a stream that opens the decompressor on the first read. Opening the decompressor throws if the header is
     * corrupt. If this method threw that exception, gRPC's transport would treat the client's error as a server bug.
     */
    @Override
    public InputStream decompress(InputStream compressed) {
        return new InputStream() {

            private InputStream decompressed;

            private InputStream decompressed() throws IOException {
                if (decompressed == null) {
                    decompressed = open(compressed);
                }
                return decompressed;
            }

            @Override
            public int read() throws IOException {
                return decompressed().read();
            }

            @Override
            public int read(byte[] target, int at, int length) throws IOException {
                return decompressed().read(target, at, length);
            }

            @Override
            public void close() throws IOException {
                if (decompressed == null) {
                    compressed.close();
                } else {
                    decompressed.close();
                }
            }
        };
    }
}
