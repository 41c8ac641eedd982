package io.headgate.bench.overload;

import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One request, with the response that it expects.
 *
 * @param headers in addition to the host, with names in lower case
 * @param upload null for a GET
 * @param bytesPerSecond the pace of the upload, or of the response without one
 */
record RequestPlan(
        String target,
        Map<String, String> headers,
        @Nullable SeededBody upload,
        SeededBody response,
        int bytesPerSecond) {

    static final int STATIC_FILES = 16;
    static final int UNLIMITED = Integer.MAX_VALUE;

    /** About 420 MB, which is more than any memory cache holds at these sizes. */
    private static final int CACHED_OBJECTS = 512;

    private static final SeededBody EMPTY = new SeededBody(0, 0);
    private static final List<String> ENCODINGS = List.of("gzip", "gzip, br", "gzip, br, zstd");

    /** Returns a request of the steady client. */
    static RequestPlan small(int seed) {
        return download("/streamed/download?", new SeededBody(seed, 1000), Map.of(), UNLIMITED);
    }

    /** Generates a request of the crowd. Sizes and rates are uniform on a logarithmic scale. */
    static RequestPlan generate(ClientKind kind, RandomGenerator random) {
        int rate = between(4_000, 32_000, random);
        String anyRoute = random.nextBoolean() ? "/streamed/" : "/buffered/";
        String download = random.nextBoolean() ? "download?" : "download?chunked&";
        var large = new SeededBody(2 * random.nextInt(1 << 29), between(200_000, 3_000_000, random));
        var small = new SeededBody(large.seed(), large.length() / 3);
        return switch (kind) {
            case READ_STREAMED -> download("/streamed/" + download, large, Map.of(), rate);
            case READ_BUFFERED -> download("/buffered/" + download, large, Map.of(), rate);
            case READ_CACHED ->
                download("/cached/" + download, SeededBody.numbered(random.nextInt(CACHED_OBJECTS)), Map.of(), rate);
            case READ_STATIC -> {
                int file = random.nextInt(STATIC_FILES);
                yield new RequestPlan("/static/" + file, Map.of(), null, SeededBody.numbered(file), rate);
            }
            case READ_COMPRESSED ->
                download(
                        anyRoute + download,
                        new SeededBody(large.seed() + 1, large.length()),
                        Map.of("accept-encoding", ENCODINGS.get(random.nextInt(ENCODINGS.size()))),
                        rate);
            case UPLOAD_STREAMED -> upload("/streamed/upload?", small, rate, random);
            case UPLOAD_BUFFERED -> upload("/buffered/upload?", small, rate, random);
            case UPLOAD_MIRRORED -> upload("/mirrored/upload?", small, rate, random);
            case UPLOAD_FAST ->
                upload(
                        "/streamed/upload?rate=" + 6 * rate + "&",
                        new SeededBody(large.seed(), 5 * large.length()),
                        UNLIMITED,
                        random);
            case ABORT_HEAD, ABORT_RESPONSE -> download(anyRoute + download, large, Map.of(), rate);
            case ABORT_BODY -> upload(anyRoute + "upload?", large, rate, random);
            case ABORT_HANG -> new RequestPlan(anyRoute + "hang", Map.of(), null, EMPTY, rate);
        };
    }

    private static int between(int min, int max, RandomGenerator random) {
        return (int) (min * Math.pow((double) max / min, random.nextDouble()));
    }

    private static RequestPlan download(String prefix, SeededBody body, Map<String, String> headers, int rate) {
        return new RequestPlan(prefix + body.query(), headers, /* upload= */ null, body, rate);
    }

    private static RequestPlan upload(String prefix, SeededBody body, int rate, RandomGenerator random) {
        Map<String, String> headers =
                random.nextBoolean() ? Map.of() : Map.of("content-length", Integer.toString(body.length()));
        return new RequestPlan(prefix + body.query(), headers, body, EMPTY, rate);
    }

    String method() {
        return upload == null ? "GET" : "POST";
    }
}
