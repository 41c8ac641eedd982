package io.headgate.proxy.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.proxy.message.HttpDateParser;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Evaluates the conditional headers of a GET or HEAD request, in the order of RFC 9110, section 13.2.2. */
final class Preconditions {
    enum Outcome {
        SEND,
        NOT_MODIFIED,
        FAILED
    }

    private static final String WEAK = "W/";

    private Preconditions() {}

    static Outcome evaluate(RequestHead request, FileHeaders file) {
        String ifMatch = header(request, HeaderId.IF_MATCH);
        if (ifMatch != null) {
            if (!lists(ifMatch, file.etag())) {
                return Outcome.FAILED;
            }
        } else if (file.modifiedSeconds()
                > date(request, HeaderId.IF_UNMODIFIED_SINCE).orElse(Long.MAX_VALUE)) {
            return Outcome.FAILED;
        }
        String ifNoneMatch = header(request, HeaderId.IF_NONE_MATCH);
        boolean current = ifNoneMatch != null
                ? lists(ifNoneMatch, file.etag()) || lists(ifNoneMatch, WEAK + file.etag())
                : file.modifiedSeconds()
                        <= date(request, HeaderId.IF_MODIFIED_SINCE).orElse(Long.MIN_VALUE);
        return current ? Outcome.NOT_MODIFIED : Outcome.SEND;
    }

    /** Returns the {@code Range} header, or null if there is none or {@code If-Range} names another version. */
    static @Nullable String range(RequestHead request, FileHeaders file) {
        String ifRange = header(request, HeaderId.IF_RANGE);
        boolean applies = ifRange == null
                || ifRange.equals(file.etag())
                || HttpDateParser.parse(ifRange).equals(OptionalLong.of(file.modifiedSeconds()));
        return applies ? header(request, HeaderId.RANGE) : null;
    }

    /** Splitting at commas can break only the tags of other servers: ours have none. */
    private static boolean lists(String header, String etag) {
        for (String item : header.split(",", -1)) {
            if (item.strip().equals(etag)) {
                return true;
            }
        }
        return header.equals("*");
    }

    private static OptionalLong date(RequestHead request, int id) {
        return HttpDateParser.parse(header(request, id));
    }

    /** Returns the lines of a header joined by commas, or null if there is none. */
    static @Nullable String header(RequestHead request, int id) {
        int first = request.find(id);
        if (first < 0) {
            return null;
        }
        var joined = new StringBuilder();
        for (int i = first; i < request.headerCount(); i++) {
            if (request.headerId(i) == id) {
                int from = request.valueStart(i);
                joined.append(i == first ? "" : ",")
                        .append(new String(request.bytes(), from, request.valueEnd(i) - from, ISO_8859_1));
            }
        }
        return joined.toString();
    }
}
