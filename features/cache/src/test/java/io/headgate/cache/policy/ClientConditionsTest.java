package io.headgate.cache.policy;

import static io.headgate.cache.policy.PolicyFixtures.request;
import static io.headgate.cache.policy.PolicyFixtures.served;
import static io.headgate.cache.policy.PolicyFixtures.stored;
import static io.headgate.cache.policy.PolicyFixtures.withDates;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientConditionsTest {
    private static final String FRESH = "Cache-Control: max-age=60";
    private static final StoredHead HEAD = stored(200, FRESH + " | ETag: \"a,b\" | Last-Modified: <-10>");

    private static Selection select(String headers, StoredHead head) {
        return ClientConditions.of(request("GET", headers)).select(head, 10);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "->", textBlock = """
            If-None-Match: "x", W/"a,b"                     -> NotModified[]
            If-None-Match: * | Range: bytes=0-1             -> NotModified[]
            If-None-Match: "a" | If-Modified-Since: <+0>    -> Whole[]
            If-Modified-Since: <-10>                        -> NotModified[]
            If-Modified-Since: <-11>                        -> Whole[]
            If-Modified-Since: tomorrow                     -> Whole[]
            Range: bytes=2-99                               -> Part[from=2, to=10]
            Range: bytes=-3 | If-Range: "a,b"               -> Part[from=7, to=10]
            Range: bytes=0-0 | If-Range: <-10>              -> Part[from=0, to=1]
            Range: bytes=0-0 | If-Range: <-9>               -> Whole[]
            Range: bytes=0-0 | If-Range: W/"a,b"            -> Whole[]
            Range: bytes=0-0,2-3                            -> Whole[]
            Range: pages=1                                  -> Whole[]
            Range: bytes=10-                                -> Unsatisfiable[]
            """)
    void conditionsComeBeforeTheRange(String headers, String selection) {
        assertThat(select(headers, HEAD)).hasToString(selection);
    }

    @Test
    void aWeakValidatorSelectsNoRange() {
        StoredHead weak = stored(200, FRESH + " | ETag: W/\"a\" | Last-Modified: <+0>");
        assertThat(select("Range: bytes=0-0 | If-Range: W/\"a\"", weak)).isInstanceOf(Selection.Whole.class);
        assertThat(select("Range: bytes=0-0 | If-Range: <+0>", weak)).isInstanceOf(Selection.Whole.class);
    }

    @Test
    void theDateStandsInForLastModified() {
        assertThat(select("If-Modified-Since: <+0>", stored(200, FRESH))).isInstanceOf(Selection.NotModified.class);
        assertThat(select("If-Modified-Since: <-1>", stored(200, FRESH))).isInstanceOf(Selection.Whole.class);
    }

    @Test
    void errorsAndRedirectsAreServedWhole() {
        for (StoredHead head : List.of(stored(404, FRESH), stored(301, FRESH))) {
            assertThat(select("If-None-Match: *", head)).isInstanceOf(Selection.Whole.class);
            assertThat(select("Range: bytes=0-0", head)).isInstanceOf(Selection.Whole.class);
        }
    }

    @Test
    void aRangeNeedsGetAndAKnownLength() {
        assertThat(ClientConditions.of(request("HEAD", "Range: bytes=0-0")))
                .isSameAs(ClientConditions.of(request("GET", "")));
        assertThat(ClientConditions.of(request("GET", "Range: bytes=0-0")).select(HEAD, -1))
                .isInstanceOf(Selection.Whole.class);
    }

    @Test
    void eachSelectionHasItsHeaders() {
        String shared = withDates("Date: <+0> | Access-Control-Allow-Origin: *");
        String cached = shared + " | " + FRESH;
        StoredHead head = stored(200, cached + " | Content-Type: a/b | Content-MD5: c");
        assertThat(served(head, Selection.Whole.INSTANCE, -1)).endsWith("Content-MD5: c | transfer-encoding: chunked");
        assertThat(served(head, new Selection.NotModified(), 10)).isEqualTo("HTTP/1.1 304 Not Modified | " + cached);
        assertThat(served(head, new Selection.Part(2, 5), 10))
                .isEqualTo("HTTP/1.1 206 Partial Content | " + cached
                        + " | Content-Type: a/b | content-range: bytes 2-4/10 | content-length: 3");
        assertThat(served(head, new Selection.Unsatisfiable(), 10))
                .isEqualTo("HTTP/1.1 416 Range Not Satisfiable | " + shared
                        + " | content-range: bytes */10 | content-length: 0");
        assertThat(served(stored(204, cached), Selection.Whole.INSTANCE, 0)).endsWith(cached);
    }
}
