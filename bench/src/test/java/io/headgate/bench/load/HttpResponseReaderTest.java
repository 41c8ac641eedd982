package io.headgate.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.Test;

final class HttpResponseReaderTest {
    @Test
    void aCompressedResponseEndsWithItsLastChunkAndAnUncompressedOneIsAnError() throws IOException {
        String response = "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nTransfer-Encoding: chunked\r\n\r\n"
                + "a\r\n012\r\n0\r\n\r\n\r\n1\r\nx\r\n0\r\n\r\n";
        try (var listener =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var client = SocketChannel.open(listener.getLocalAddress());
                var server = listener.accept()) {
            var reader = new HttpResponseReader(/* expectsGzip= */ true, /* bufferBytes= */ 16_384);
            for (int i = 0; i < response.length(); i++) {
                server.write(US_ASCII.encode(response.substring(i, i + 1)));
                assertThat(reader.read(client)).as("after byte %d", i).isEqualTo(i == response.length() - 1);
            }

            server.write(US_ASCII.encode("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"));
            assertThatIOException().isThrownBy(() -> reader.read(client)).withMessageContaining("expected: gzip");
        }
    }
}
