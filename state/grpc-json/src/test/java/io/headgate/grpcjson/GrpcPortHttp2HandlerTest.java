package io.headgate.grpcjson;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Headers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the HTTP/2 handler with an in-memory client and server. A listener that never responds replaces gRPC. */
class GrpcPortHttp2HandlerTest {
    private final List<String> heardByGrpc = new ArrayList<>();
    private final List<String> heardByClient = new ArrayList<>();
    private final List<GrpcPortExchange> exchanges = new ArrayList<>();
    private final List<String> bodies = new ArrayList<>();

    private final Http2ConnectionHandler grpc = handler(/* isServer= */ true, heardByGrpc);
    private final Http2ConnectionHandler client = handler(/* isServer= */ false, heardByClient);
    private final EmbeddedChannel serverSide = new EmbeddedChannel();
    private final EmbeddedChannel clientSide = new EmbeddedChannel();

    private static Http2ConnectionHandler handler(boolean isServer, List<String> heard) {
        Http2FrameListener listener = new Http2FrameAdapter() {
            @Override
            public void onHeadersRead(
                    ChannelHandlerContext ctx,
                    int streamId,
                    Http2Headers headers,
                    int streamDependency,
                    short weight,
                    boolean exclusive,
                    int padding,
                    boolean endOfStream) {
                heard.add(streamId + " " + (isServer ? headers.path() : headers.status()));
            }

            @Override
            public int onDataRead(
                    ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream) {
                heard.add(streamId + " " + data.toString(StandardCharsets.UTF_8) + (endOfStream ? " end" : ""));
                return data.readableBytes() + padding;
            }
        };
        return new Http2ConnectionHandlerBuilder()
                .server(isServer)
                .frameListener(listener)
                .build();
    }

    @BeforeEach
    void connect() {
        serverSide.pipeline().addLast(grpc);
        GrpcPortHttp2Handler.addTo(grpc, exchange -> {
            exchanges.add(exchange);
            exchange.read(/* maxBytes= */ 5, body -> bodies.add(body.toString(StandardCharsets.UTF_8)));
        });
        clientSide.pipeline().addLast(client);
        carry();
    }

    @AfterEach
    void close() {
        clientSide.finishAndReleaseAll();
        serverSide.finishAndReleaseAll();
    }

    /** Carries what each has sent to the other until both have heard all. */
    private void carry() {
        boolean isMore = true;
        while (isMore) {
            isMore = carry(clientSide, serverSide) || carry(serverSide, clientSide);
        }
    }

    private static boolean carry(EmbeddedChannel from, EmbeddedChannel to) {
        ByteBuf bytes = from.readOutbound();
        if (bytes != null) {
            to.writeInbound(bytes);
        }
        return bytes != null;
    }

    private void post(int streamId, String contentType, String body) {
        ChannelHandlerContext ctx = clientSide.pipeline().context(client);
        Http2Headers head = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .path("/" + streamId)
                .authority("localhost")
                .add(HttpHeaderNames.CONTENT_TYPE, contentType);
        client.encoder().writeHeaders(ctx, streamId, head, 0, /* endStream= */ false, ctx.newPromise());
        ByteBuf data = Unpooled.copiedBuffer(body, StandardCharsets.UTF_8);
        client.encoder().writeData(ctx, streamId, data, 0, /* endStream= */ true, ctx.newPromise());
        client.flush(ctx);
        carry();
    }

    @Test
    void grpcHearsOfItsOwnRequestsOnly() {
        post(3, "application/grpc+proto", "one");
        post(5, "application/json", "two");
        assertThat(heardByGrpc).containsExactly("3 /3", "3 one end");
        assertThat(bodies).containsExactly("two");
        GrpcPortExchange exchange = exchanges.getFirst();
        assertThat(exchange.head().uri()).isEqualTo("/5");
        assertThat(exchange.head().headers().get(HttpHeaderNames.HOST)).isEqualTo("localhost");

        exchange.answer(HttpResponseStatus.OK, Unpooled.copiedBuffer("{}", StandardCharsets.UTF_8));
        carry();
        assertThat(heardByClient).containsExactly("5 200", "5 {} end");
        assertThat(exchange.isOver()).isTrue();
    }

    @Test
    void aBodyThatIsTooLongIsRefusedAndTheConnectionGoesOn() {
        post(3, "application/json", "longer");
        assertThat(heardByClient).first().isEqualTo("3 413");
        post(5, "application/json", "two");
        assertThat(bodies).containsExactly("two");
    }

    @Test
    void aClientThatResetsItsStreamEndsWhatIsUnderWayThere() {
        post(3, "application/json", "one");
        post(5, "application/json", "two");
        var over = new ArrayList<Integer>();
        exchanges.get(0).whenOver(() -> over.add(3));
        exchanges.get(1).whenOver(() -> over.add(5));

        ChannelHandlerContext ctx = clientSide.pipeline().context(client);
        client.encoder().writeRstStream(ctx, 3, Http2Error.CANCEL.code(), ctx.newPromise());
        client.flush(ctx);
        carry();
        assertThat(over).containsExactly(3);
        serverSide.pipeline().firstContext().close(); // as when the network ends it
        assertThat(over).containsExactly(3, 5);
    }
}
