package io.headgate.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link ClientGate} between TLS and the {@link GrpcProtocolDetector}, which gets no byte from a client that
 * is not admitted. The detector's deadline thus also ends the gate's connections. Confined to the event loop.
 */
final class ClientGateHandler extends ByteToMessageDecoder {
    /** The certificate of a connection that uses gRPC or HTTP. */
    static final AttributeKey<X509Certificate> CERTIFICATE =
            AttributeKey.valueOf(ClientGateHandler.class, "certificate");

    private static final int HEAD_BYTES = 2 * Integer.BYTES;

    private final ClientGate gate;
    private final SslHandler tls;
    private boolean isDone;

    ClientGateHandler(ClientGate gate, SslHandler tls) {
        this.gate = gate;
        this.tls = tls;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (!isDone && in.readableBytes() >= HEAD_BYTES) {
            if (in.getInt(in.readerIndex()) == ClientGate.MAGIC) {
                readRequest(ctx, in);
            } else if (isAdmitted(ctx)) {
                ctx.pipeline().remove(this);
            } else {
                end(ctx);
            }
        }
        if (isDone) {
            in.skipBytes(in.readableBytes());
        }
    }

    private boolean isAdmitted(ChannelHandlerContext ctx) {
        X509Certificate certificate = certificate();
        if (certificate == null) {
            return false;
        }
        // In this order, a concurrent removal either finds the connection, or has already changed the gate's response.
        ctx.channel().attr(CERTIFICATE).set(certificate);
        return gate.admits(certificate);
    }

    private void readRequest(ChannelHandlerContext ctx, ByteBuf in) {
        int length = in.getInt(in.readerIndex() + Integer.BYTES);
        if (length < 0 || length > ClientGate.MAX_REQUEST_BYTES) {
            end(ctx);
        } else if (in.readableBytes() >= HEAD_BYTES + length) {
            isDone = true;
            byte[] request = ByteBufUtil.getBytes(in, in.readerIndex() + HEAD_BYTES, length);
            InetAddress client = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress();
            var _ = gate.respond(client, certificate(), request).whenComplete((response, failure) -> {
                if (failure == null) {
                    ctx.write(Unpooled.copyInt(response.length));
                    ctx.writeAndFlush(Unpooled.wrappedBuffer(response));
                }
                ctx.close();
            });
        }
    }

    private void end(ChannelHandlerContext ctx) {
        isDone = true;
        ctx.close();
    }

    private @Nullable X509Certificate certificate() {
        try {
            return (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException _) {
            return null;
        }
    }
}
