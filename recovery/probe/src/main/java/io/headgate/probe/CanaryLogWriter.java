package io.headgate.probe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.headgate.probe.CanaryLog.Audited;
import io.headgate.probe.ProbeResult.Act;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Appends to the canary's log file, one JSON object per line. Each line is written in one call, so readers see complete
 * lines and a crash loses at most the last one. Guarded by this object's lock.
 *
 * <p>There are three kinds of lines. One with {@code version} begins what one process has written, and whoever goes on
 * with the file begins with another; those with {@code probe} and {@code audit} count their milliseconds from it.
 */
final class CanaryLogWriter implements AutoCloseable {
    static final int VERSION = 1;

    private static final String MILLIS = "\"atMillis\":";
    private static final int MOST_DIGITS = 18;

    private final FileChannel channel;

    private CanaryLogWriter(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Opens it for whoever writes it alone.
     *
     * @throws IOException if another canary writes it
     */
    static CanaryLogWriter open(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE);
        try {
            if (channel.tryLock() != null) {
                channel.position(endOfLastLine(channel));
                channel.truncate(channel.position());
                return new CanaryLogWriter(channel);
            }
        } catch (OverlappingFileLockException _) {
            // One in this process, which is no better.
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        throw new IOException(file + ": another canary is writing to this log. Give each canary its own --log.");
    }

    /** What is behind it is half a line of a process that died. */
    private static long endOfLastLine(FileChannel channel) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(1);
        long end = channel.size();
        while (end > 0) {
            channel.read(one.clear(), end - 1);
            if (one.get(0) == '\n') {
                break;
            }
            end--;
        }
        return end;
    }

    void begin(String service, Instant now, long intervalMillis) throws IOException {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("version", VERSION);
        line.put("service", service);
        line.put("startedAt", now.toString());
        line.put("intervalMillis", intervalMillis);
        write(line);
    }

    void write(ProbeResult probe) throws IOException {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("probe", probe.id());
        line.put("client", probe.client());
        line.put("atMillis", probe.atMillis());
        line.put("address", probe.address());
        line.put("ttlMillis", probe.ttlMillis());
        line.put("site", probe.site());
        line.put("write", probe.write());
        line.put("read", probe.read());
        write(line);
    }

    void write(Audited audited) throws IOException {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("audit", audited.id());
        line.put("atMillis", audited.atMillis());
        line.put("isThere", audited.isThere());
        write(line);
    }

    private synchronized void write(Map<String, Object> line) throws IOException {
        ByteBuffer octets = ByteBuffer.wrap((JsonPointers.JSON.writeValueAsString(line) + "\n").getBytes(UTF_8));
        long begin = channel.position();
        try {
            while (octets.hasRemaining()) {
                channel.write(octets);
            }
        } catch (IOException e) {
            // A disk that is full may have taken half of it, and the next line would begin there.
            channel.truncate(begin);
            throw e;
        }
    }

    /** When a line was written, as it says, without reading the rest of it; -1 if it does not. */
    static long millis(String line) {
        int begin = line.indexOf(MILLIS) + MILLIS.length();
        if (begin < MILLIS.length()) {
            return -1;
        }
        int end = begin;
        while (end < line.length() && Character.isDigit(line.charAt(end)) && end - begin < MOST_DIGITS) {
            end++;
        }
        return end == begin ? -1 : Long.parseLong(line, begin, end, 10);
    }

    /** A line that is a probe; null if it is something else. A log has few different clients, addresses and sites. */
    static @Nullable ProbeResult probe(JsonNode line, long laterMillis) {
        return !line.has("probe")
                ? null
                : new ProbeResult(
                        line.path("client").asString("").intern(),
                        line.path("probe").asString(""),
                        line.path("atMillis").asLong(0) + laterMillis,
                        ProbeResult.canonicalAddress(line.path("address").asString(""))
                                .intern(),
                        line.path("ttlMillis").asLong(0),
                        line.path("site").asString("").intern(),
                        act(line.path("write")),
                        act(line.path("read")));
    }

    private static Act act(JsonNode json) {
        return new Act(json.path("tookMillis").asLong(0), json.path("problem").asString("no result was recorded"));
    }

    /** A line that is an audit; null if it is something else. */
    static @Nullable Audited audited(JsonNode line, long laterMillis) {
        return !line.has("audit")
                ? null
                : new Audited(
                        line.path("audit").asString(""),
                        line.path("atMillis").asLong(0) + laterMillis,
                        line.path("isThere").asBoolean(false));
    }

    @Override
    public synchronized void close() throws IOException {
        channel.close();
    }
}
