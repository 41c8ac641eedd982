package io.headgate.proxy.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.util.function.IntConsumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the TLS ClientHello before the TLS library does, then replaces itself with the handshake handler. This is
 * needed because the library takes only one certificate, and would continue with a client that asks for a protocol
 * other than HTTP.
 */
public final class ClientHelloHandler extends AbstractSniHandler<Integer> {
    private static final int MAX_HELLO_BYTES = 16 * 1024;
    /** A record with the fatal alert no_application_protocol (RFC 7301, section 3.2). */
    private static final byte[] NO_APPLICATION_PROTOCOL = {21, 3, 3, 0, 2, 2, 120};

    private static final int REFUSED = -1;

    private final ServerTls tls;
    private final IntConsumer shown;
    private ClientHelloOffer offer = ClientHelloOffer.UNKNOWN;
    private boolean refused;

    /** @param shown is told the certificate that a client is shown who names a host */
    public ClientHelloHandler(ServerTls tls, long handshakeTimeoutMillis, IntConsumer shown) {
        super(MAX_HELLO_BYTES, handshakeTimeoutMillis);
        this.tls = tls;
        this.shown = shown;
    }

    @Override
    protected Future<Integer> lookup(ChannelHandlerContext context, @Nullable ByteBuf hello) throws Exception {
        offer = ClientHelloOffer.read(hello);
        return super.lookup(context, hello);
    }

    @Override
    protected Future<Integer> lookup(ChannelHandlerContext context, @Nullable String host) {
        boolean agree = offer.agreesOn(tls.protocols());
        return context.executor().newSucceededFuture(agree ? tls.certificates().choose(host, offer) : REFUSED);
    }

    @Override
    protected void onLookupComplete(ChannelHandlerContext context, @Nullable String host, Future<Integer> chosen)
            throws SSLException {
        int certificate = chosen.getNow();
        if (certificate == REFUSED) {
            refuse(context);
            return;
        }
        if (host != null) {
            shown.accept(certificate);
        }
        SslHandler handshake = tls.context(certificate).newHandler(context.alloc());
        handshake.setHandshakeTimeoutMillis(handshakeTimeoutMillis);
        context.pipeline().replace(this, "tls", handshake);
    }

    /** Called again when the connection ends, since the message is still unread. */
    private void refuse(ChannelHandlerContext context) {
        if (!refused) {
            refused = true;
            context.writeAndFlush(Unpooled.wrappedBuffer(NO_APPLICATION_PROTOCOL));
            context.fireUserEventTriggered(
                    new SslHandshakeCompletionEvent(new SSLHandshakeException("no common application protocol")));
        }
    }
}
