package io.mq.ejb.jgroups;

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

/** The channel's sockets while a cluster changes to TLS: the first byte of a connection tells whether it has TLS. */
final class MixedSockets extends DefaultSocketFactory {

    /** JGroups itself waits as long for a new peer's address, on the same thread. */
    private static final int SILENCE_MILLIS_MAX = 2_000;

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

    /** Its reader gets the first byte again. */
    private static final class PeekedSocket extends Socket {

        private PushbackInputStream in;

        /** The first byte; -1 where the peer has closed without one. */
        int peek() throws IOException {
            in = new PushbackInputStream(super.getInputStream());
            setSoTimeout(SILENCE_MILLIS_MAX);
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
