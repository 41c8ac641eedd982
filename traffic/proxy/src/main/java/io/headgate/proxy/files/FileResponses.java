package io.headgate.proxy.files;

import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.filter.BufferedResponse;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.ResponseSource;
import io.headgate.proxy.message.ByteRange;
import io.headgate.proxy.message.LocalResponse;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses the response to a GET or HEAD request for a file: all of it, ranges of it, 304, 412 or 416. */
final class FileResponses {
    private static final FilterResult PRECONDITION_FAILED =
            new FilterResult.Respond(LocalResponse.error(412, "precondition"));
    private static final LocalResponse UNSATISFIABLE = LocalResponse.error(416, "range");

    private FileResponses() {}

    static FilterResult respond(FilterContext request, StaticFile file) {
        RequestHead head = request.head();
        FileHeaders headers = file.headers();
        return switch (Preconditions.evaluate(head, headers)) {
            case FAILED -> PRECONDITION_FAILED;
            case NOT_MODIFIED -> stream(BufferedResponse.withoutBody(headers.notModified()));
            case SEND ->
                head.method() == RequestMethod.HEAD
                        ? stream(BufferedResponse.withoutBody(headers.whole(RequestMethod.HEAD)))
                        : get(request, file);
        };
    }

    private static FilterResult get(FilterContext request, StaticFile file) {
        FileHeaders headers = file.headers();
        String header = Preconditions.range(request.head(), headers);
        List<ByteRange> ranges = header == null ? null : ByteRange.parse(header, headers.size());
        // Content-Encoding on a multipart response would apply to the boundaries too.
        if (ranges == null || (ranges.size() > 1 && headers.isEncoded())) {
            return stream(file.whole(request));
        }
        if (ranges.isEmpty()) {
            return new FilterResult.Respond(UNSATISFIABLE.with("content-range", "bytes */" + headers.size()));
        }
        if (ranges.size() == 1) {
            ByteRange range = ranges.getFirst();
            return stream(file.parts(request, headers.partial(range), List.of(new BodyPart("", range))));
        }
        return stream(multipart(request, file, ranges));
    }

    private static ResponseSource multipart(FilterContext request, StaticFile file, List<ByteRange> ranges) {
        String boundary = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        List<BodyPart> parts = new ArrayList<>();
        for (ByteRange range : ranges) {
            parts.add(new BodyPart(file.headers().partHead(boundary, range), range));
        }
        parts.add(new BodyPart("\r\n--" + boundary + "--\r\n", new ByteRange(0, 0)));
        long length = parts.stream().mapToLong(BodyPart::length).sum();
        return file.parts(request, file.headers().multipart(boundary, length), parts);
    }

    private static FilterResult stream(ResponseSource source) {
        return new FilterResult.Stream(source, /* listener= */ null);
    }
}
