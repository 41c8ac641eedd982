package io.headgate.cache.purge;

import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PurgeRequestTest {
    private static List<Purge> read(String json) {
        return PurgeRequest.read(json.getBytes(UTF_8)).purges();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTPS://Shop.TEST:8443/A?b=C#top | shop.test.:80      | /A?b=C               | shop.test/A?b=C
            shop.test                        | shop.test          | /                    | shop.test/
            h?a                              | h                  | /?a                  | h/?a
            h/größe 1                        | h                  | /gr%c3%b6%C3%9Fe%201 | h/gr%C3%B6%C3%9Fe%201
            h/?q=a b                         | h                  | /?q=a%20b            | h/?q=a+b
            h/~a/[1]                         | h                  | /%7Ea/%5B1%5d        | h/~a/[1]
            h/100%                           | h                  | /100%25              | h/100%25
            h/a%2fb%3F?c%26%3d               | h                  | /a%2Fb%3f?c%26%3D    | h/a%2Fb%3F?c%26%3D
            h//a/./b/../c/..                 | h                  | /x/%2E%2e/a/         | h/a/
            bücher.test/                     | xn--bcher-kva.test | /                    | xn--bcher-kva.test/
            http://[::1]:80/                 | [::1]              | /                    | [::1]/
            """)
    void aUsersUrlAndARequestHaveOneSpelling(String written, String authority, String target, String expected) {
        assertThat(PurgeRequest.cacheUrl(written)).isEqualTo(expected);
        assertThat(CacheUrl.of(authority, target)).isEqualTo(expected);
    }

    @HegelTest
    void theSpellingIsAsciiAndItsOwnSpelling(TestCase tc) {
        var pieces = sampledFrom(List.of("/", ".", "..", "%", "%2e", "%2F", "%25", "2", "e", "?", "&", " ", "é", "#"));
        String url = PurgeRequest.cacheUrl("h/" + String.join("", tc.draw(lists(pieces), "target")));

        assertThat(url).matches("h/[!-~]*");
        assertThat(PurgeRequest.cacheUrl(url)).isEqualTo(url);
    }

    @Test
    void aBodyMayCombineAllKinds() {
        List<Purge> purges = read("""
                {"urls": [" h/a?token=secret&b "], "prefixes": ["https://h", "h/a%C"], "tags": ["t"], "all": true}""");

        assertThat(purges)
                .containsExactly(
                        new Purge.All(),
                        new Purge.Url("h/a?token=secret&b"),
                        new Purge.Prefix("h/"),
                        new Purge.Prefix("h/a"),
                        new Purge.Tag("t"));
        assertThat(PurgeRequest.describe(purges)).isEqualTo("all, h/a?token=...&b, prefix h/, prefix h/a, tag \"t\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                | nothing to purge
            null                              | not a JSON object
            h/a                               | not a JSON object
            {"urls": ["h/a"], "tag": ["t"]}   | unknown key "tag" (expected: urls, prefixes, tags, all)
            {"urls": "h/a"}                   | urls: "h/a" (expected: a list of strings)
            {"tags": [null]}                  | a list of strings
            {"all": "yes"}                    | true or false
            {"urls": ["/a"]}                  | URL "/a" (expected: a host and a path
            {"urls": ["ftp://h/a"]}           | a host and a path
            {"urls": ["https://"]}            | a host and a path
            {"urls": ["*.example.com/"]}      | a host and a path
            {"urls": ["h/a\\nh/b"]}           | one line
            {"prefixes": [""]}                | prefix "" (expected: a host and a path
            {"prefixes": ["h/img/*"]}         | ends with *
            {"tags": [" "]}                   | a tag is empty
            {"tags": ["a"], "tags": ["b"]}    | with distinct keys
            """)
    void aRequestThatCouldPurgeLessThanWasMeantIsRejected(String json, String message) {
        assertThatIllegalArgumentException().isThrownBy(() -> read(json)).withMessageContaining(message);
    }

    @Test
    void countsAndLengthsAreLimited() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ofUrls(1_001, "h/a").purges())
                .withMessageContaining("at most 1000");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ofUrls(1, "h/" + "a".repeat(9_000)).purges())
                .withMessageContaining("at most 8192");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ofUrls(100, "h/" + "€".repeat(200)).purges())
                .withMessageContaining("at most 131072");
    }

    private static PurgeRequest ofUrls(int count, String url) {
        return new PurgeRequest(Collections.nCopies(count, url), List.of(), List.of(), /* all= */ false);
    }
}
