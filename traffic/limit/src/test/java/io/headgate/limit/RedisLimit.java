package io.headgate.limit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;

/** A rate limit that a Redis on loopback enforces with a script: the generic cell rate algorithm, on Redis's clock. */
final class RedisLimit implements AutoCloseable {
    /** A microsecond for each request, and 1000 seconds' worth at once. */
    private static final String SCRIPT = """
            local time = redis.call('TIME')
            local now = time[1] * 1000000 + time[2]
            local due = math.max(now, tonumber(redis.call('GET', KEYS[1]) or now)) + 1
            if due - now > 1000000000 then return 0 end
            redis.call('SET', KEYS[1], string.format('%.0f', due), 'PX', 1000000)
            return 1
            """;

    private final Socket socket;
    private final InputStream in;
    private final String script;

    RedisLimit(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
        send("SCRIPT", "LOAD", SCRIPT);
        line(); // how long the name is
        script = line();
    }

    boolean admits(String key) {
        try {
            send("EVALSHA", script, "1", key);
            return line().equals(":1");
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private void send(String... words) throws IOException {
        var command = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            command.append('$')
                    .append(word.length())
                    .append("\r\n")
                    .append(word)
                    .append("\r\n");
        }
        socket.getOutputStream().write(command.toString().getBytes(US_ASCII));
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (int octet = in.read(); octet != '\n'; octet = in.read()) {
            if (octet < 0) {
                throw new IOException("Redis has closed the connection");
            }
            if (octet != '\r') {
                line.append((char) octet);
            }
        }
        if (line.indexOf("-") == 0) {
            throw new IOException("Redis: " + line);
        }
        return line.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
