package io.headgate.cache.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The head of a request or response.
 *
 * @param headers with names in lower case; repeated ones are joined with commas
 */
record ModelHead(String firstLine, Map<String, String> headers) {
    /** Reads an HTTP/1.1 head. */
    static ModelHead read(InputStream in) throws IOException {
        var head = new ModelHead(readLine(in), new TreeMap<>());
        for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            int colon = line.indexOf(':');
            assertThat(colon).as("the colon of a header line: %s", line).isPositive();
            head.add(line.substring(0, colon), line.substring(colon + 1).strip());
        }
        return head;
    }

    static String readLine(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString().stripTrailing();
    }

    void add(String name, String value) {
        headers.merge(name.toLowerCase(Locale.ROOT), value, (first, second) -> first + ", " + second);
    }

    /** Returns a header's value, which is empty if it is absent. */
    String get(String name) {
        return headers.getOrDefault(name, "");
    }

    boolean has(String name) {
        return headers.containsKey(name);
    }

    /** Returns the method of a request. */
    String method() {
        return firstLine.split(" ", -1)[0];
    }

    /** Returns the target of a request. */
    String target() {
        return firstLine.split(" ", -1)[1];
    }

    /** Returns the status of a response. */
    int status() {
        return Integer.parseInt(firstLine.substring(9, 12));
    }

    /** Returns the user that a request's credentials name, which is empty without any. */
    String user() {
        return get("authorization").replace("Bearer ", "") + get("cookie").replace("user=", "");
    }

    /** Returns the logical time at which the client started a request, which identifies it. */
    long startedAt() {
        return Long.parseLong(get("x-started-at"));
    }

    /** Returns the bytes that a request's {@code Range} selects from a body, as in {@code Content-Range}. */
    Optional<Part> part(int length) {
        if (!has("range")) {
            return Optional.empty();
        }
        String[] bounds = get("range").substring("bytes=".length()).split("-", -1);
        boolean isSuffix = bounds[0].isEmpty();
        int from = isSuffix ? Math.max(0, length - Integer.parseInt(bounds[1])) : Integer.parseInt(bounds[0]);
        int to = isSuffix || bounds[1].isEmpty() ? length : Math.min(length, Integer.parseInt(bounds[1]) + 1);
        return from < to ? Optional.of(new Part(from, to, length)) : Optional.empty();
    }

    /** @param to exclusive */
    record Part(int from, int to, int length) {
        String contentRange() {
            return "bytes " + from + "-" + (to - 1) + "/" + length;
        }

        byte[] of(byte[] body) {
            return Arrays.copyOfRange(body, from, to);
        }
    }

    byte[] toHttp1() {
        var text = new StringBuilder(firstLine).append("\r\n");
        headers.forEach(
                (name, value) -> text.append(name).append(": ").append(value).append("\r\n"));
        return text.append("\r\n").toString().getBytes(ISO_8859_1);
    }
}
