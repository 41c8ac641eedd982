package io.headgate.grpcjson;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the responses that an in-memory client receives from gRPC handlers. */
class GrpcJsonMethodTest {
    /** Messages that are never written as protobuf. */
    private enum Options implements MethodDescriptor.PrototypeMarshaller<UninterpretedOption> {
        MARSHALLER;

        @Override
        public UninterpretedOption getMessagePrototype() {
            return UninterpretedOption.getDefaultInstance();
        }

        @Override
        public Class<UninterpretedOption> getMessageClass() {
            return UninterpretedOption.class;
        }

        @Override
        public InputStream stream(UninterpretedOption value) {
            return new ByteArrayInputStream(value.toByteArray());
        }

        @Override
        public UninterpretedOption parse(InputStream stream) {
            throw new IllegalStateException("not asked for");
        }
    }

    /** The client's side, which takes what is sent when it wants to. */
    private static final class Client extends ChannelOutboundHandlerAdapter {
        private final List<Runnable> sent = new ArrayList<>();
        private boolean reads = true;

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (reads) {
                ctx.write(message, promise);
            } else {
                sent.add(() -> ctx.writeAndFlush(message, promise));
            }
        }
    }

    /** Answers each request with the same message, and notes what else it is told. */
    private static final class Echo extends ServerCall.Listener<UninterpretedOption> {
        private final ServerCall<UninterpretedOption, UninterpretedOption> call;
        private final List<String> told;

        Echo(ServerCall<UninterpretedOption, UninterpretedOption> call, List<String> told) {
            this.call = call;
            this.told = told;
            assertThat(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                    .isNotNull();
            call.request(1);
        }

        @Override
        public void onMessage(UninterpretedOption message) {
            if (message.getIdentifierValue().equals("fail")) {
                throw new IllegalStateException("as asked");
            }
            call.sendMessage(message);
            call.request(1);
        }

        @Override
        public void onHalfClose() {
            told.add("half-closed");
            call.close(Status.OK, new Metadata());
        }

        @Override
        public void onCancel() {
            told.add("cancelled");
        }

        @Override
        public void onComplete() {
            told.add("complete");
        }
    }

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Client client = new Client();
    private final List<String> told = new ArrayList<>();

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private void serve(
            MethodType type,
            ServerCallHandler<UninterpretedOption, UninterpretedOption> handler,
            boolean endsWithBody) {
        var method = MethodDescriptor.<UninterpretedOption, UninterpretedOption>newBuilder()
                .setType(type)
                .setFullMethodName("test.Options/Any")
                .setRequestMarshaller(Options.MARSHALLER)
                .setResponseMarshaller(Options.MARSHALLER)
                .build();
        var json = new GrpcJsonMethod<>(ServerMethodDefinition.create(method, handler), 1_000, endsWithBody);
        channel.pipeline().addLast("client", client);
        GrpcPortHttp1Handler.addAfter(channel.pipeline().context("client"), json::answer);
    }

    private void post(String json) {
        channel.writeInbound(Unpooled.copiedBuffer(
                "POST / HTTP/1.1\r\ncontent-length: " + json.length() + "\r\n\r\n" + json, StandardCharsets.UTF_8));
        channel.runPendingTasks();
    }

    private String answer() {
        var all = new StringBuilder();
        for (ByteBuf piece = channel.readOutbound(); piece != null; piece = channel.readOutbound()) {
            all.append(piece.toString(StandardCharsets.UTF_8));
            piece.release();
        }
        return all.toString();
    }

    @Test
    @Tag("slow")
    void eachMessageOfAStreamIsOneChunkAndOneLine() {
        serve(MethodType.BIDI_STREAMING, (call, _) -> new Echo(call, told), /* endsWithBody= */ true);
        post("{\"identifier_value\":\"a\"} {\"identifier_value\":\"b\"}");
        assertThat(answer())
                .startsWith("HTTP/1.1 200 OK\r\n")
                .endsWith("\r\n\r\n"
                        + "24\r\n{\"result\":{\"identifier_value\":\"a\"}}\n\r\n"
                        + "24\r\n{\"result\":{\"identifier_value\":\"b\"}}\n\r\n"
                        + "0\r\n\r\n");
        assertThat(told).containsExactly("half-closed", "complete");
    }

    @Test
    void aStreamThatDoesNotEndWithItsRequestsEndsWithItsClient() {
        serve(MethodType.BIDI_STREAMING, (call, _) -> new Echo(call, told), /* endsWithBody= */ false);
        post("{\"identifier_value\":\"a\"}");
        assertThat(answer()).endsWith("{\"result\":{\"identifier_value\":\"a\"}}\n\r\n");
        assertThat(told).isEmpty();
        channel.close();
        assertThat(told).containsExactly("cancelled");
    }

    @Test
    void anErrorIsTheAnswerOrItsLastLine() {
        Status refused = Status.FAILED_PRECONDITION.withDescription("a \"reason\"");
        serve(
                MethodType.UNARY,
                (call, _) -> {
                    call.close(refused, new Metadata());
                    return new ServerCall.Listener<>() {};
                },
                /* endsWithBody= */ true);
        post("");
        assertThat(answer())
                .startsWith("HTTP/1.1 400 ")
                .endsWith("{\"error\":\"a \\\"reason\\\"\",\"message\":\"a \\\"reason\\\"\",\"code\":9}");
    }

    @Test
    void whoWantsAMemberWithALeaderIsHeard() {
        serve(
                MethodType.BIDI_STREAMING,
                (call, metadata) -> {
                    told.add(metadata.toString());
                    return new Echo(call, told);
                },
                /* endsWithBody= */ true);
        channel.writeInbound(Unpooled.copiedBuffer(
                "POST / HTTP/1.1\r\nGrpc-Metadata-Hasleader: true\r\ncontent-length: 0\r\n\r\n",
                StandardCharsets.UTF_8));
        assertThat(told).first().isEqualTo("Metadata(hasleader=true)");
    }

    @Test
    void aHandlerThatFailsCostsItsClientOneAnswer() {
        serve(MethodType.BIDI_STREAMING, (call, _) -> new Echo(call, told), /* endsWithBody= */ true);
        post("{\"identifier_value\":\"fail\"}");
        assertThat(answer())
                .startsWith("HTTP/1.1 500 Internal Server Error\r\n")
                .contains("\"grpc_code\":13,\"http_code\":500,"
                        + "\"message\":\"headgate: internal error: java.lang.IllegalStateException");
        post("{\"identifier_value\":\"a\"}");
        assertThat(answer()).contains("{\"result\":{\"identifier_value\":\"a\"}}");
    }

    /** As watches and backups do, which send as long as the client takes. */
    @Test
    void whoeverSendsMoreThanTheClientReadsIsToldToPause() {
        var message = UninterpretedOption.newBuilder()
                .setStringValue(ByteString.copyFrom(new byte[1_000]))
                .build();
        var sends = new ArrayList<Integer>();
        serve(
                MethodType.SERVER_STREAMING,
                (call, _) -> {
                    call.request(1);
                    return new ServerCall.Listener<>() {
                        @Override
                        public void onHalfClose() {
                            onReady();
                        }

                        @Override
                        public void onReady() {
                            int count = 0;
                            while (call.isReady() && count < 1_000) {
                                call.sendMessage(message);
                                count++;
                            }
                            sends.add(count);
                        }
                    };
                },
                /* endsWithBody= */ true);
        client.reads = false;
        post("");
        assertThat(sends).containsExactly(24); // of 1,363 bytes in JSON, until 32 KiB wait
        for (int piece = 0; sends.size() == 1; piece++) {
            client.sent.get(piece).run();
            channel.runPendingTasks();
        }
        assertThat(sends.getLast()).isPositive().isLessThan(24);
    }
}
