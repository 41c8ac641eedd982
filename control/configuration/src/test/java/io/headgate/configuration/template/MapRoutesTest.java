package io.headgate.configuration.template;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.template.EchoTestbed.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests maps, groups of conditions and templates in bodies from the configuration to the wire. */
@Tag("slow")
final class MapRoutesTest {
    @AutoClose
    private final EchoTestbed bed;

    MapRoutesTest() throws Exception {
        bed = new EchoTestbed();
    }

    private void serve(String maps, String routes) throws Exception {
        bed.serve("\"*\":\n  routes:\n" + routes.indent(4), maps.isEmpty() ? "" : "maps:\n" + maps.indent(2));
    }

    private String location(String host, String target, String... headers) throws Exception {
        Response response = bed.get(host, target, headers);
        return response.status() == 302 ? response.header("location") : "status " + response.status();
    }

    @Test
    void aTableOfRedirectsGivesWholeUrlsAndEscapesGroupsLikeItsKey() throws Exception {
        serve("""
                moved:
                  key: "${decoded-path}"
                  entries:
                    /old: https://new.example:8443/a?b=c#d
                    "/a b/é": /new?x=é y
                    /keep: { template: "/kept${?query}" }
                  patterns:
                    - { regex: '/docs/(?<page>.*)', value: { template: "/manual/${capture.page}?from=${1}" } }
                    - { regex: '/root(.*)', value: { template: "${1}" } }
                sent:
                  key: "${uri}"
                  patterns:
                    - { regex: '/wiki\\?title=([^&]*)&(.*)', value: { template: "/w/${1}?${2}" } }
                    - { regex: '/raw/(.*)', value: { template: "https://example.com/${1}" } }
                  default: { template: "${map.moved}" }
                """, """
                - match: { text: { template: "${map.sent}", regex: .+ } }
                  redirect: { status: 302, location: { template: "${map.sent}" } }
                - pool: app
                """);

        assertThat(location("a", "/old")).isEqualTo("https://new.example:8443/a?b=c#d");
        assertThat(location("a", "//x/../a%20b//%C3%A9")).isEqualTo("/new?x=%C3%A9%20y");
        assertThat(location("a", "/keep?a=%20")).isEqualTo("/kept?a=%20");
        assertThat(location("a", "/docs/a/%3F%25%0D%0A&%C3%85"))
                .isEqualTo("/manual/a/%3F%25%0D%0A&%C3%85?from=a/%3F%25%0D%0A%26%C3%85");
        assertThat(location("a", "/root/%5Cevil.example")).isEqualTo("/%5Cevil.example");
        assertThat(location("a", "/roothttps://evil.example")).isEqualTo("/https:/evil.example");
        assertThat(location("a", "/wiki?title=a/b%20c&x=1&y=%2F")).isEqualTo("/w/a%2Fb%20c?x=1&y=%2F");
        assertThat(location("a", "/raw/a%2Fb?x=1")).isEqualTo("https://example.com/a%2Fb?x=1");
        assertThat(location("a", "/root..")).isEqualTo("status 400");
        assertThat(location("a", "/docs/..%2Fold")).isEqualTo("status 400");
        assertThat(location("a", "/other")).isEqualTo("status 200");
    }

    @Test
    void aClientCannotChooseTheHostOfARedirectThroughAMap() throws Exception {
        serve("""
                site:
                  key: "${host}"
                  match: host
                  entries:
                    old.example: new.example
                    any.example: { template: "${header.to}" }
                    sub.example: { template: "${header.to}.example.com" }
                  patterns:
                    - { regex: 'www\\.(.*)', value: { template: "${1}" } }
                    - { regex: '(.*)\\.first\\.example', value: { template: "${1}" } }
                """, """
                - match: { path: /parts }
                  redirect: { status: 302, host: { template: "${map.site}" } }
                - redirect: { status: 302, location: { template: "${scheme}://${map.site}${uri}" } }
                """);

        assertThat(location("OLD.example", "/a?b")).isEqualTo("http://new.example/a?b");
        assertThat(location("www.shop.example", "/a")).isEqualTo("http://shop.example/a");
        assertThat(location("sub.example", "/a", "to: eu")).isEqualTo("http://eu.example.com/a");
        assertThat(location("old.example", "/parts")).isEqualTo("http://new.example/parts");
        for (String path : new String[] {"/a", "/parts"}) {
            assertThat(location("sub.example", path, "to: evil.example/")).isEqualTo("status 400");
            assertThat(location("any.example", path, "to: evil.example")).isEqualTo("status 400");
            assertThat(location("evil.example.first.example", path)).isEqualTo("status 400");
            assertThat(location("unlisted.example", path)).isEqualTo("status 400");
        }
    }

    @Test
    void aMapCannotAddAQueryToARewrittenPathOrALineToAHeader() throws Exception {
        serve("""
                path: { key: "${uri}",
                    patterns: [{ regex: '/p/(.*)', value: { template: "/in/${1}" } }], default: "/a?b" }
                same: { key: "${decoded-path}", patterns: [{ regex: '(.*)', value: { template: "${1}" } }] }
                """, """
                - pool: app
                  rewrite: { path: { template: "${map.path}" } }
                  headers: { request: { set: { x-path: { template: "${map.same}" } } } }
                """);

        assertThat(bed.get("a", "/p/x?y").header("got-target")).isEqualTo("/in/x%3Fy?y");
        assertThat(bed.getSecurely("/q%20r").header("got-target")).isEqualTo("/a%3Fb");
        assertThat(bed.getSecurely("/q%20r").header("got-x-path")).isEqualTo("/q r");
        assertThat(bed.get("a", "/p/x?/../../y").status()).isEqualTo(400);
        assertThat(bed.get("a", "/q%0D%0Ax-role:%20admin").status()).isEqualTo(400);
    }

    @Test
    void namedGroupsOfATextAreCapturesOfItsRoute() throws Exception {
        serve("", """
                - match:
                    path: { regex: '/(?<page>.*)' }
                    text: { template: "${host}", regex: '(?<user>[a-z]+)\\.example' }
                    all: { text: { template: "${query}", regex: 'id=(?<id>.*)' } }
                  pool: app
                  rewrite: { path: { template: "/${capture.user}/${capture.id}/${capture.page}" }, query: "" }
                """);

        assertThat(bed.get("ada.example", "/a/b?id=7/8%20").header("got-target"))
                .isEqualTo("/ada/7%2F8%20/a/b");
        assertThat(bed.get("ada.example", "/a?id=..").status()).isEqualTo(400);
    }

    @Test
    void headersAndExpiresFollowTheResponse() throws Exception {
        serve("""
                frame:
                  key: "${response-header.Content-Type}"
                  match: prefix
                  entries: { text/html: { template: "DENY ${header.x-a}" } }
                age:
                  key: "${status} ${response-header.content-type}"
                  match: prefix
                  entries: { 200 image/: 1h, 200 text/html: no-cache, 200 text/css: off }
                """, """
                - match: { path: /local }
                  respond: { body: hello, content-type: text/html }
                  headers: &headers
                    response:
                      remove: [x-old]
                      set:
                        x-frame-options: { template: "${map.frame}" }
                        x-new: { template: "${status} ${response-header.x-old}" }
                - { pool: app, headers: *headers, expires: { template: "${map.age}" } }
                """);

        Response page = bed.get("a", "/", "x-a: 1", "x-set: content-type=text/html; charset=utf-8", "x-set: x-old=v");
        assertThat(page.header("x-frame-options")).isEqualTo("DENY 1");
        assertThat(page.header("x-new")).isEqualTo("200 v");
        assertThat(page.header("x-old")).isEqualTo("absent");
        assertThat(page.header("cache-control")).isEqualTo("no-cache");
        Response image = bed.getSecurely("/", "x-set", "content-type=image/png");
        assertThat(image.header("x-frame-options")).isEqualTo("absent");
        assertThat(image.header("cache-control")).isEqualTo("max-age=3600");
        assertThat(bed.get("a", "/", "x-set: content-type=text/css").header("cache-control"))
                .isEqualTo("absent");
        assertThat(bed.get("a", "/local").header("x-frame-options")).isEqualTo("DENY");
    }

    @Test
    void aPatternThatGivesUpRejectsTheRequestOrItsResponse() throws Exception {
        serve("""
                early: { key: "${header.x-a}", patterns: &slow [{ regex: '(.*a){12}\\1b', value: x }], default: safe }
                late: { key: "${response-header.x-a}", patterns: *slow, default: safe }
                """, """
                - match: { path: /condition, text: { template: "${map.early}", regex: x } }
                  respond: { status: 403 }
                - pool: app
                  headers: { response: { set: { x-b: { template: "${map.early}" },
                      x-c: { template: "${map.late}" } } } }
                """);
        String hard = "a".repeat(60);

        assertThat(bed.get("a", "/condition", "x-a: a").status()).isEqualTo(200);
        assertThat(bed.get("a", "/condition", "x-a: " + hard).body()).contains("400 Bad Request: regex-gave-up");
        assertThat(bed.get("a", "/", "x-set: x-a=" + hard).body()).contains("500 Internal Server Error: bad-variable");
    }

    @Test
    void textFromTheClientIsEscapedForTheTypeOfABody() throws Exception {
        serve("""
                name: { key: "${header.x-a}", entries: { "": <i>nobody</i> },
                    default: { template: "<b>${header.x-a}</b>" } }
                """, """
                - match: { path: /html }
                  respond: { body: &body { template: "é ${map.name}\\n" }, content-type: text/html }
                - match: { path: /json }
                  respond: { body: *body, content-type: application/problem+json }
                - match: { path: /retyped }
                  respond: { body: *body }
                  headers: { success: { set: { content-type: image/svg+xml } } }
                - respond: { status: 418, body: *body }
                """);

        assertThat(bed.getSecurely("/html").body()).isEqualTo("é <i>nobody</i>\n");
        assertThat(bed.getSecurely("/html", "x-a", "<'\"&").body()).isEqualTo("é <b>&lt;&#39;&quot;&amp;</b>\n");
        assertThat(bed.get("a", "/json", "x-a: \"\\\u00ff").body()).endsWith("<b>\\u0022\\u005c\\ufffd</b>\n");
        assertThat(bed.get("a", "/retyped", "x-a: <").body()).endsWith("<b>&lt;</b>\n");
        Response plain = bed.get("a", "/", "x-a: <");
        assertThat(plain.status() + plain.body()).startsWith("418").endsWith("<b><</b>\n");
    }
}
