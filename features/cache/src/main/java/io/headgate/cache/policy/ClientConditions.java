package io.headgate.cache.policy;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.message.ByteRange;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HttpDateParser;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The conditions and range of a GET or HEAD request (RFC 9110, sections 13 and 14). Immutable; outlives the head. */
public final class ClientConditions {
    private static final ClientConditions NONE = new ClientConditions(null, null, null, null);
    private static final byte[] DATE = ByteSink.ascii("date");
    private static final String WEAK = "W/";

    private final @Nullable String ifNoneMatch;
    private final @Nullable String ifModifiedSince;
    private final @Nullable String range;
    private final @Nullable String ifRange;

    private ClientConditions(
            @Nullable String ifNoneMatch,
            @Nullable String ifModifiedSince,
            @Nullable String range,
            @Nullable String ifRange) {
        this.ifNoneMatch = ifNoneMatch;
        this.ifModifiedSince = ifModifiedSince;
        this.range = range;
        this.ifRange = ifRange;
    }

    /** Allocates nothing for a request without conditions. */
    public static ClientConditions of(RequestHead request) {
        String ifNoneMatch = header(request, HeaderId.IF_NONE_MATCH);
        String ifModifiedSince = header(request, HeaderId.IF_MODIFIED_SINCE);
        String range = request.method() == RequestMethod.GET ? header(request, HeaderId.RANGE) : null;
        return ifNoneMatch == null && ifModifiedSince == null && range == null
                ? NONE
                : new ClientConditions(ifNoneMatch, ifModifiedSince, range, header(request, HeaderId.IF_RANGE));
    }

    private static @Nullable String header(RequestHead request, int id) {
        return request.find(id) < 0 ? null : RequestHeaderLookup.value(request, HeaderId.name(id));
    }

    public boolean isEmpty() {
        return ifNoneMatch == null && ifModifiedSince == null && range == null;
    }

    /**
     * Evaluates the request against a stored response. Several ranges select the whole body.
     *
     * @param bodyLength -1 if it is not known yet; the range is then ignored
     */
    public Selection select(StoredHead head, long bodyLength) {
        if (isEmpty() || head.status() >= 300) {
            return Selection.Whole.INSTANCE;
        }
        if (clientHas(head)) {
            return new Selection.NotModified();
        }
        if (range == null || head.status() != 200 || bodyLength < 0 || !rangeApplies(head)) {
            return Selection.Whole.INSTANCE;
        }
        List<ByteRange> ranges = ByteRange.parse(range, bodyLength);
        if (ranges == null || ranges.size() > 1) {
            return Selection.Whole.INSTANCE;
        }
        return ranges.isEmpty()
                ? new Selection.Unsatisfiable()
                : new Selection.Part(ranges.getFirst().from(), ranges.getFirst().to());
    }

    private boolean clientHas(StoredHead head) {
        if (ifNoneMatch != null) {
            String etag = head.etag();
            return ifNoneMatch.equals("*") || (etag != null && lists(ifNoneMatch, etag));
        }
        OptionalLong since = HttpDateParser.parse(ifModifiedSince);
        if (since.isEmpty()) {
            return false;
        }
        // RFC 9111, section 4.3.2.
        String modified = head.lastModified() != null ? head.lastModified() : StoredLines.find(head.lines(), DATE);
        return HttpDateParser.parse(modified).orElse(Long.MAX_VALUE) <= since.getAsLong();
    }

    private static boolean lists(String header, String etag) {
        if (header.equals(etag)) {
            return true;
        }
        for (String element : EndpointLines.split(header, ",")) {
            if (matchesWeakly(element, etag)) {
                return true;
            }
        }
        return false;
    }

    /** RFC 9110, section 8.8.3.2. */
    static boolean matchesWeakly(String one, String other) {
        return opaque(one).equals(opaque(other));
    }

    private static String opaque(String etag) {
        return etag.startsWith(WEAK) ? etag.substring(WEAK.length()) : etag;
    }

    /** {@code If-Range} needs a strong validator. A date is one if the response was generated in a later second. */
    private boolean rangeApplies(StoredHead head) {
        if (ifRange == null) {
            return true;
        }
        OptionalLong date = HttpDateParser.parse(ifRange);
        if (date.isEmpty()) {
            return !ifRange.startsWith(WEAK) && ifRange.equals(head.etag());
        }
        return date.equals(HttpDateParser.parse(head.lastModified()))
                && date.getAsLong()
                        < HttpDateParser.parse(StoredLines.find(head.lines(), DATE))
                                .orElse(Long.MIN_VALUE);
    }
}
