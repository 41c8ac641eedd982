package io.headgate.proxy.template;

import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.proxy.template.Template.Kind;
import java.net.URI;
import java.net.URLDecoder;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that no value changes the structure of a result. The oracle is an endpoint that decodes all it can. */
final class TemplateTest {
    /** What a group or the rest of a valid path can consist of; a group can also end within an escape. */
    private static final List<String> OF_PATHS = List.of(
            "a", ".", "..", "/", "//", ";", "@", ":", "&", "=", "+", "%2e", "%2E", "%2F", "%5c", "%3F", "%", "%2", "e",
            ".evil");

    private static final List<String> OF_HEADERS = Stream.concat(
                    OF_PATHS.stream(), Stream.of("?", "#", "\\", " ", "\t", "\r\n", "\0", "\u00e9", "%00", "%0d%0a"))
            .toList();

    private static final List<String> VARIABLES =
            List.of("${1}", "${rest}", "${header.a}", "${cookie.a}", "${query.a}", "${1}${2}", "${1}.${header.a}");

    private static String draw(TestCase tc, List<String> pieces) {
        return String.join("", tc.draw(lists(sampledFrom(pieces)).maxSize(4), "value"));
    }

    private static @Nullable String expand(TestCase tc, String text, Kind kind) {
        return Template.parse(text, kind)
                .expand(new Expansion(
                        used -> draw(tc, used.variable().content() == Variable.Content.PATH ? OF_PATHS : OF_HEADERS)));
    }

    private static void assertStaysBelow(String prefix, String path) {
        assertThat(path).startsWith(prefix).doesNotStartWith("//").matches("[!-~&&[^?#\\\\]]*");
        String decoded = URLDecoder.decode(path, ISO_8859_1).replace('\\', '/');
        String withoutParameters = URLDecoder.decode(path.replaceAll(";[^/]*", ""), ISO_8859_1);
        assertThat(decoded.split("/")).doesNotContain("..");
        assertThat(withoutParameters.split("[/\\\\]")).doesNotContain("..");
    }

    @HegelTest(testCases = 1_000)
    void aPathStaysBelowItsLiteralPrefix(TestCase tc) {
        String prefix = tc.draw(sampledFrom("", "/", "/static/", "/static", "/static/."), "prefix");
        String suffix = tc.draw(sampledFrom("", "/", "./x", ".html"), "suffix");

        String path = expand(tc, prefix + tc.draw(sampledFrom(VARIABLES), "variables") + suffix, Kind.PATH);

        if (path != null) {
            assertStaysBelow(prefix.isEmpty() ? "/" : prefix, path);
        }
    }

    @HegelTest(testCases = 1_000)
    void aRedirectKeepsItsHostAndGainsNoQuery(TestCase tc) {
        String origin = tc.draw(sampledFrom("", "https://example.com", "https://example.com:8443"), "origin");
        String prefix = tc.draw(sampledFrom("", "/", "/new/"), "prefix");

        String location = expand(tc, origin + prefix + tc.draw(sampledFrom(VARIABLES), "variables"), Kind.LOCATION);

        if (location != null) {
            assertThat(location).startsWith(origin);
            assertStaysBelow(prefix.isEmpty() ? "/" : prefix, location.substring(origin.length()));
        }
    }

    @HegelTest(testCases = 500)
    void aVariableInAHostStaysWithinItsDomain(TestCase tc) {
        String variable = tc.draw(sampledFrom("${1}", "${header.a}", "${query.a}"), "variable");

        String location = expand(tc, "https://" + variable + ".example.com/", Kind.LOCATION);

        if (location != null) {
            assertThat(location).matches("https://[a-z.]+\\.example\\.com/");
        }
    }

    @HegelTest(testCases = 500)
    void aValueInAQueryAddsNoParameter(TestCase tc) {
        String query = expand(tc, "a=" + tc.draw(sampledFrom(VARIABLES), "variables") + "&b=1", Kind.QUERY);

        assertThat(query).matches("a=[!-~&&[^&#;]]*&b=1");
    }

    @HegelTest(testCases = 500)
    void aHeaderInAQueryIsDecodedToItself(TestCase tc) {
        String value = draw(tc, OF_HEADERS);

        String location = Template.parse("/login?a=${header.a}", Kind.LOCATION).expand(new Expansion(_ -> value));

        String query = URI.create(Objects.requireNonNull(location)).getRawQuery();
        assertThat(URLDecoder.decode(query, ISO_8859_1)).isEqualTo("a=" + value);
    }

    @HegelTest(testCases = 300)
    void aHeaderValueHasNoControlCharacters(TestCase tc) {
        String value = expand(tc, "a " + tc.draw(sampledFrom(VARIABLES), "variables"), Kind.HEADER);

        if (value != null) {
            assertThat(value).matches("a[\\t -~\\u00e9]*");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PATH     | /v2/${1}                   | a%2Fb//c       | /v2/a%2Fb//c
            PATH     | ${rest}                    | a              | /a
            PATH     | ${rest}                    | ''             | /
            PATH     | /v2/${1}                   | ..             |
            PATH     | /v2/.${1}                  | %2e            |
            PATH     | /v2/${1}                   | a/..%2F..%2Fb  |
            PATH     | /v2/${1}                   | ..;/b          |
            PATH     | /u/${header.a}             | a/b?c          | /u/a%2Fb%3Fc
            PATH     | /u/${query.a}              | a+b%2B         | /u/a%20b%2B
            PATH     | /$$/${1}                   | a              | /$/a
            QUERY    | q=${path}                  | /a&b%20c       | q=/a%26b%20c
            QUERY    | q=1${&query}               | &a=b+c         | q=1&a=b+c
            HOST     | ${1}.internal:8080         | a              | a.internal:8080
            HOST     | ${header.a}                | a/b            |
            LOCATION | /${1}                      | /evil.example  | /evil.example
            LOCATION | /${header.a}               | \\evil.example | /%5Cevil.example
            LOCATION | https://example.com${1}    | .evil          | https://example.com/.evil
            LOCATION | https://example.com${1}    | @evil          | https://example.com/@evil
            LOCATION | https://example.com${uri}  | /a?b=../c&d    | https://example.com/a?b=../c&d
            LOCATION | /login?next=${uri}#top     | /a?b=1&c       | /login?next=/a?b=1%26c#top
            LOCATION | /login?next=${uri}         | ?a=1&b         | /login?next=?a=1%26b
            LOCATION | /new${?query}              | ?a=../..&b     | /new?a=../..&b
            LOCATION | https://${1}.example.com/  | evil.example/  |
            """)
    void aValueIsEscapedOrRejected(Kind kind, String text, String value, @Nullable String expected) {
        assertThat(Template.parse(text, kind).expand(new Expansion(_ -> value))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HEADER        | $host                     | begins no variable
            HEADER        | ${host                    | begins no variable
            HEADER        | ${}                       | unknown variable
            HEADER        | ${header.}                | needs a valid name
            PATH          | a/${1}                    | one leading slash
            PATH          | /../${1}                  | dot segments
            PATH          | /a?b=${1}                 | without a query
            PATH          | /a${uri}                  | cannot contain a query
            QUERY         | ?a=${1}                   | without a leading ?
            LOCATION      | //${host}/                | absolute http or https URL
            LOCATION      | https://${1}/             | choose the host
            LOCATION      | https://example.${1}      | choose the host
            LOCATION      | https://example.com:${1}  | choose the host
            REDIRECT_HOST | example.com${1}           | choose the host
            """)
    void aTemplateThatCannotBeSafeIsRejected(Kind kind, String text, String message) {
        assertThatThrownBy(() -> Template.parse(text, kind))
                .isInstanceOf(TemplateSyntaxException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aResultHasALimitedLength() {
        String value = "a".repeat(40 << 10);

        assertThat(Template.parse("${header.a}", Kind.HEADER).expand(new Expansion(_ -> value)))
                .isEqualTo(value);
        assertThat(Template.parse("${header.a}${header.a}", Kind.HEADER).expand(new Expansion(_ -> value)))
                .isNull();
        assertThat(Template.parse("${header.a}${header.a}", Kind.QUERY).expand(new Expansion(_ -> value)))
                .isNull();
    }
}
