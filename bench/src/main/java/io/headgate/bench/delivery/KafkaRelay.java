package io.headgate.bench.delivery;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The baseline's own code: an HTTP server that produces each request's body to Kafka, and a consumer that posts each
 * record to the subscriber and commits its offset afterwards. It has no retries, rates or signatures.
 */
public final class KafkaRelay {
    static final String READY = "the relay is ready";

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final int MAX_BODY_BYTES = 1 << 20;
    private static final Duration COMMIT_PERIOD = Duration.ofMillis(100);

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final String broker;
    private final URI subscriber;
    private final List<Connection> connections = new ArrayList<>();
    private final BlockingQueue<Connection> idle = new ArrayBlockingQueue<>(DeliverySubject.CONCURRENCY);

    /** A connection to the subscriber, with one request in flight at most. */
    private final class Connection extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final Channel channel = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(http(HttpClientCodec::new, () -> this))
                .connect(subscriber.getHost(), subscriber.getPort())
                .syncUninterruptibly()
                .channel();

        /** The offset of the record in flight. Written by the consumer's thread and by the event loop in turn. */
        private volatile long offset = Long.MAX_VALUE;

        void post(long recordOffset, byte[] body) {
            offset = recordOffset;
            var request = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1, HttpMethod.POST, subscriber.getPath(), Unpooled.wrappedBuffer(body));
            request.headers()
                    .set(HttpHeaderNames.HOST, subscriber.getAuthority())
                    .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
                    .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
            channel.writeAndFlush(request);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            if (response.status().equals(HttpResponseStatus.OK)) {
                offset = Long.MAX_VALUE;
                idle.add(this);
            }
        }
    }

    private static final class Publisher extends SimpleChannelInboundHandler<FullHttpRequest> {
        private final Producer<byte[], byte[]> producer;

        Publisher(Producer<byte[], byte[]> producer) {
            this.producer = producer;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            byte[] body = ByteBufUtil.getBytes(request.content());
            producer.send(new ProducerRecord<>(PARTITION.topic(), body), (_, failure) -> {
                var status = failure == null ? HttpResponseStatus.ACCEPTED : HttpResponseStatus.SERVICE_UNAVAILABLE;
                var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
                response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, 0);
                context.writeAndFlush(response);
            });
        }
    }

    private KafkaRelay(String broker, URI subscriber) {
        this.broker = broker;
        this.subscriber = subscriber;
    }

    /** Takes the port to listen on, the broker, the topic's {@code flush.messages} and the subscriber's URL. */
    public static void main(String... arguments) throws ExecutionException, InterruptedException {
        var relay = new KafkaRelay(arguments[1], URI.create(arguments[3]));
        relay.createTopic(arguments[2]);
        relay.listen(Integer.parseInt(arguments[0]));
        relay.consume();
    }

    private void createTopic(String flushMessages) throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(Map.of("bootstrap.servers", broker, "default.api.timeout.ms", 240_000))) {
            var topic = new NewTopic(PARTITION.topic(), 1, (short) 1).configs(Map.of("flush.messages", flushMessages));
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private void listen(int port) {
        // One request in flight and no linger is group commit: what arrives during a sync goes into the next batch.
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                broker,
                "acks",
                "all",
                "linger.ms",
                0,
                "max.in.flight.requests.per.connection",
                1,
                "batch.size",
                128 << 10);
        var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        producer.partitionsFor(PARTITION.topic());
        new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(http(HttpServerCodec::new, () -> new Publisher(producer)))
                .bind(InetAddress.getLoopbackAddress(), port)
                .syncUninterruptibly();
    }

    private void consume() throws InterruptedException {
        while (connections.size() < DeliverySubject.CONCURRENCY) {
            connections.add(new Connection());
        }
        idle.addAll(connections);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", broker, "group.id", "relay", "enable.auto.commit", false);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, 0);
            consumer.commitSync();
            System.out.println(READY);
            long committed = 0;
            long committedNanos = System.nanoTime();
            while (true) {
                for (var record : consumer.poll(COMMIT_PERIOD)) {
                    idle.take().post(record.offset(), record.value());
                }
                if (System.nanoTime() - committedNanos > COMMIT_PERIOD.toNanos()) {
                    long delivered = connections.stream()
                            .mapToLong(connection -> connection.offset)
                            .reduce(consumer.position(PARTITION), Math::min);
                    if (delivered > committed) {
                        consumer.commitAsync(Map.of(PARTITION, new OffsetAndMetadata(delivered)), /* callback= */ null);
                    }
                    committed = delivered;
                    committedNanos = System.nanoTime();
                }
            }
        }
    }

    private static ChannelHandler http(Supplier<ChannelHandler> codec, Supplier<ChannelHandler> handler) {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline().addLast(codec.get(), new HttpObjectAggregator(MAX_BODY_BYTES), handler.get());
            }
        };
    }
}
