package io.mq.web.transport;

/** The channel of a client that must not be disconnected. */
final class OpenChannel implements ClientChannel {

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public void terminate() {
        throw new AssertionError("the client was disconnected");
    }
}
