package io.headgate.proxy.testing;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The {@link StreamClient} for HTTP/1.1 and HTTP/2. */
final class TcpStreamClient implements StreamClient {
    private final Channel connection;
    private final Function<Channel, ClientStream> streams;

    private TcpStreamClient(
            InetSocketAddress address,
            String protocol,
            Function<Channel, ClientStream> streams,
            ChannelHandler... codec)
            throws IOException {
        this.streams = streams;
        var context = SslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        protocol))
                .build();
        var initializer = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline()
                        .addLast(context.newHandler(channel.alloc(), HOST, address.getPort()))
                        .addLast(codec);
            }
        };
        connection = new Bootstrap()
                .group(LOOP)
                .channel(NioSocketChannel.class)
                .handler(initializer)
                .connect(address)
                .syncUninterruptibly()
                .channel();
        connection.pipeline().get(SslHandler.class).handshakeFuture().syncUninterruptibly();
    }

    static StreamClient http1(InetSocketAddress address) throws IOException {
        return new TcpStreamClient(address, "http/1.1", Http1Stream::new, new HttpClientCodec());
    }

    static StreamClient http2(InetSocketAddress address) throws IOException {
        return new TcpStreamClient(
                address,
                "h2",
                Http2Stream::new,
                Http2FrameCodecBuilder.forClient()
                        .initialSettings(Http2Settings.defaultSettings().maxHeaderListSize(1 << 20))
                        .encoderIgnoreMaxHeaderListSize(true)
                        .gracefulShutdownTimeoutMillis(0)
                        .build(),
                new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
    }

    @Override
    public ClientStream open() {
        return streams.apply(connection);
    }

    @Override
    public boolean isOpen() {
        return connection.isOpen();
    }

    @Override
    public void close() {
        connection.close().syncUninterruptibly();
    }

    private abstract static class Reader extends SimpleChannelInboundHandler<Object> {
        private final ClientStream stream;

        Reader(ClientStream stream) {
            this.stream = stream;
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            stream.failed(ClientStream.CONNECTION_LOST);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            stream.failed(ClientStream.CONNECTION_LOST);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof Http2ResetFrame reset) {
                stream.failed(reset.errorCode());
            }
            ReferenceCountUtil.release(event);
        }
    }

    private static final class Http1Stream extends ClientStream {
        private static final String READER = "reader";

        private final Channel channel;
        private boolean hasSentHead;
        private boolean isInterim;

        Http1Stream(Channel channel) {
            this.channel = channel;
            if (channel.pipeline().get(READER) != null) {
                channel.pipeline().remove(READER);
            }
            channel.pipeline().addLast(READER, new Reader(this) {
                @Override
                protected void channelRead0(ChannelHandlerContext context, Object message) {
                    read((HttpObject) message);
                }
            });
            if (!channel.isActive()) {
                failed(CONNECTION_LOST);
            }
        }

        private void read(HttpObject message) {
            if (message.decoderResult().isFailure()) {
                failed(CONNECTION_LOST);
            } else if (message instanceof HttpResponse head) {
                isInterim = head.status().code() < 200;
                List<Map.Entry<String, String>> fields =
                        new ArrayList<>(head.headers().entries());
                fields.addFirst(Map.entry(":status", head.status().codeAsText().toString()));
                received(fields);
            } else if (message instanceof HttpContent part) {
                received(part.content());
            }
            if (message instanceof LastHttpContent last && !isInterim) {
                if (!last.trailingHeaders().isEmpty()) {
                    received(last.trailingHeaders());
                }
                completed();
            }
        }

        @Override
        Channel channel() {
            return channel;
        }

        @Override
        public ClientStream headers(boolean end, String... fields) {
            var last = new DefaultLastHttpContent();
            if (hasSentHead) {
                List.of(fields).forEach(field -> last.trailingHeaders().add(nameOf(field), valueOf(field)));
            } else {
                hasSentHead = true;
                var head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
                for (String field : fields) {
                    switch (nameOf(field)) {
                        case ":method" -> head.setMethod(HttpMethod.valueOf(valueOf(field)));
                        case ":path" -> head.setUri(valueOf(field));
                        case ":authority" -> head.headers().add("host", valueOf(field));
                        case ":scheme" -> {}
                        default -> head.headers().add(nameOf(field), valueOf(field));
                    }
                }
                if (!end && !HttpUtil.isContentLengthSet(head)) {
                    HttpUtil.setTransferEncodingChunked(head, /* chunked= */ true);
                }
                channel.writeAndFlush(head);
            }
            if (end) {
                channel.writeAndFlush(last);
            }
            return this;
        }

        @Override
        public ChannelFuture data(boolean end, byte[] bytes) {
            var data = Unpooled.wrappedBuffer(bytes);
            return channel.writeAndFlush(end ? new DefaultLastHttpContent(data) : new DefaultHttpContent(data));
        }

        @Override
        public void cancel() {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            // Closing from the first handler skips TLS's orderly shutdown.
            channel.pipeline().firstContext().close();
        }
    }

    private static final class Http2Stream extends ClientStream {
        private final Channel channel;

        Http2Stream(Channel connection) {
            channel = new Http2StreamChannelBootstrap(connection)
                    .handler(new Reader(this) {
                        @Override
                        protected void channelRead0(ChannelHandlerContext context, Object frame) {
                            read(frame);
                        }
                    })
                    .open()
                    .syncUninterruptibly()
                    .getNow();
        }

        private void read(Object frame) {
            boolean end = false;
            if (frame instanceof Http2HeadersFrame headers) {
                received(headers.headers());
                end = headers.isEndStream();
            } else if (frame instanceof Http2DataFrame data) {
                received(data.content());
                end = data.isEndStream();
            }
            if (end) {
                completed();
            }
        }

        @Override
        Channel channel() {
            return channel;
        }

        @Override
        public ClientStream headers(boolean end, String... fields) {
            var headers = new DefaultHttp2Headers();
            List.of(fields).forEach(field -> headers.add(nameOf(field), valueOf(field)));
            channel.writeAndFlush(new DefaultHttp2HeadersFrame(headers, end));
            return this;
        }

        @Override
        public ChannelFuture data(boolean end, byte[] bytes) {
            return channel.writeAndFlush(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(bytes), end));
        }

        @Override
        public void cancel() {
            channel.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
        }
    }
}
