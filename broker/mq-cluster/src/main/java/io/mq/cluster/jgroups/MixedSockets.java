package io.mq.cluster.jgroups;

import io.mq.core.tls.LiveCertificates;
import io.mq.core.tls.ServerTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.ServerSocket;
import java.net.Socket;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jgroups.util.DefaultSocketFactory;

/**
 * Creates JGroups sockets that accept both TLS and plaintext while a cluster migrates to TLS. The first byte of a
 * connection identifies the protocol.
 */
final class MixedSockets extends DefaultSocketFactory {

    /**
     * How long to wait for the first byte of a new connection. The wait blocks a JGroups thread. That is acceptable,
     * because JGroups itself waits just as long on that thread for a new peer to send its address.
     */
    private static final int FIRST_BYTE_TIMEOUT_MILLIS = 2_000;

    private final SSLSocketFactory tls;

    MixedSockets(LiveCertificates certificates) {
        super(
                certificates.stage().dialsTls()
                        ? certificates.context().getSocketFactory()
                        : SocketFactory.getDefault(),
                ServerSocketFactory.getDefault());
        this.tls = certificates.context().getSocketFactory();
    }

    @Override
    public ServerSocket createServerSocket(String service) throws IOException {
        return new ServerSocket() {
            @Override
            public Socket accept() throws IOException {
                PeekedSocket socket = new PeekedSocket();
                implAccept(socket);
                try {
                    return socket.peek() == ServerTls.HANDSHAKE ? withTls(socket) : socket;
                } catch (IOException e) {
                    socket.close();
                    throw e;
                }
            }
        };
    }

    private Socket withTls(Socket plain) throws IOException {
        SSLSocket socket = (SSLSocket) tls.createSocket(plain, null, true);
        socket.setEnabledProtocols(new String[] {"TLSv1.3"});
        socket.setNeedClientAuth(true);
        return socket;
    }

    /** A socket whose first byte can be inspected without consuming it. */
    private static final class PeekedSocket extends Socket {

        private PushbackInputStream in;

        /** Returns the first byte, or -1 if the peer closed the connection without sending any. */
        int peek() throws IOException {
            in = new PushbackInputStream(super.getInputStream());
            setSoTimeout(FIRST_BYTE_TIMEOUT_MILLIS);
            int first = in.read();
            setSoTimeout(0);
            if (first >= 0) {
                in.unread(first);
            }
            return first;
        }

        @Override
        public InputStream getInputStream() {
            return in;
        }
    }
}
