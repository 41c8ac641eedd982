package io.headgate.configuration.template;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.template.EchoTestbed.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code headers.rules} and {@code replace} from the configuration to the wire. */
@Tag("slow")
final class HeaderRulesTest {
    @AutoClose
    private final EchoTestbed bed;

    HeaderRulesTest() throws Exception {
        bed = new EchoTestbed();
    }

    private void serve(String headers) throws Exception {
        bed.serve("\"*\":\n  routes:\n    - pool: app\n      headers:\n" + headers.indent(8));
    }

    @Test
    void everyRuleThatMatchesAppliesInOrderAfterTheOtherEdits() throws Exception {
        bed.serve("""
                "*":
                  headers:
                    rules:
                      - match: { headers: { x-a: { present: true } } }
                        request: { add: { x-order: host } }
                        response: { add: { x-order: host } }
                  routes:
                    - match: { path: { regex: '/(.*)' } }
                      pool: app
                      headers:
                        request: { set: { x-order: { template: "${method}" } }, remove: [x-a] }
                        response: { set: { x-order: first } }
                        rules:
                          - match: { path: /api, text: { template: "${query}", regex: 'v=(?<v>.*)' } }
                            request: { add: { x-order: { template: "${1} ${capture.v}" } } }
                            success: { add: { x-order: success } }
                          - response: { add: { x-order: last } }
                """);

        Response all = bed.getSecurely("/api/x?v=2", "x-a", "1");
        assertThat(all.header("got-x-order")).isEqualTo("GET | host | api/x 2");
        assertThat(all.header("x-order")).isEqualTo("first | host | success | last");
        assertThat(bed.get("a", "/api?v=2", "x-status: 404").header("x-order")).isEqualTo("first | last");
        assertThat(bed.get("a", "/apis?v=2").header("got-x-order")).isEqualTo("GET");
    }

    @Test
    void aRuleCanTestTheRequestAndTheResponseTogether() throws Exception {
        serve("""
                rules:
                  - match:
                      method: [GET]
                      text: { template: "${response-header.content-type}", regex: 'text/(?<kind>[a-z]+).*' }
                      not: { path: /public, text: { template: "${status}", regex: "200" } }
                    response: { set: { x-kind: { template: "${capture.kind}" } } }
                """);
        String html = "x-set: content-type=text/html";

        assertThat(bed.get("a", "/", html).header("x-kind")).isEqualTo("html");
        assertThat(bed.get("a", "/", "x-set: content-type=image/png").header("x-kind"))
                .isEqualTo("absent");
        assertThat(bed.get("a", "/public/a", html).header("x-kind")).isEqualTo("absent");
        assertThat(bed.get("a", "/public/a", html, "x-status: 404").header("x-kind"))
                .isEqualTo("html");
        assertThat(bed.get("a", "/public;x/a", html).body()).contains("ambiguous-path");
    }

    @Test
    void aRuleSeesEverySpellingOfItsPath() throws Exception {
        serve("""
                rules: [{ match: { path: /admin }, request: { remove: [x-role] } }]
                """);

        for (String path : new String[] {"/admin", "//%61dmin/x", "/admin;a/x", "/admin%2Fx", "/x/../admin"}) {
            Response response = bed.get("a", path, "x-role: root");
            assertThat(response.status() + " " + response.header("got-x-role"))
                    .as(path)
                    .isEqualTo("200 absent");
        }
        assertThat(bed.get("a", "/other", "x-role: root").header("got-x-role")).isEqualTo("root");
        assertThat(bed.get("a", "/x/..%2Fadmin").body()).contains("400 Bad Request: ambiguous-path");
    }

    @Test
    void replaceChangesEachMatchInEachLine() throws Exception {
        serve("""
                request:
                  add: { x-a: "3" }
                  replace:
                    - { name: X-A, regex: '(\\d)', with: { template: "<${1}${method}>" } }
                    - { name: x-gone, regex: '.*', with: "" }
                    - { name: x-once, regex: '.*', with: new }
                response:
                  replace:
                    - { name: set-cookie, regex: '$', with: "; Secure" }
                    - { name: location, regex: '^http://app(?<rest>.*)',
                        with: { template: "//${host}${capture.rest}" } }
                """);

        Response response = bed.get(
                "a",
                "/",
                "x-a: 1-2",
                "x-a: none",
                "x-gone: 1",
                "x-once: old",
                "x-set: set-cookie=a=1",
                "x-set: set-cookie=b=2",
                "x-set: location=http://app/x");

        assertThat(response.header("got-x-a")).isEqualTo("<1GET>-<2GET> | none | <3GET>");
        assertThat(response.header("got-x-gone")).isEqualTo("absent");
        assertThat(response.header("got-x-once")).isEqualTo("new");
        assertThat(response.header("set-cookie")).isEqualTo("a=1; Secure | b=2; Secure");
        assertThat(response.header("location")).isEqualTo("//a/x");
    }

    @Test
    void replaceBringsBackNoHeaderThatIsNotForwardedAndFailsClosed() throws Exception {
        serve("""
                request:
                  remove: [x-removed]
                  replace:
                    - { name: x-removed, regex: a, with: b }
                    - { name: x-hop, regex: a, with: b }
                    - { name: x-forwarded-ssl, regex: a, with: b }
                    - { name: x-path, regex: a, with: { template: "${decoded-path}" } }
                    - &slow { name: x-slow, regex: '(.*a){12}b', with: b }
                response: { replace: [*slow] }
                """);

        Response response = bed.get("a", "/", "x-removed: a", "x-hop: a", "connection: x-hop", "x-forwarded-ssl: a");
        assertThat(response.headers()).doesNotContainKeys("got-x-removed", "got-x-hop", "got-x-forwarded-ssl");
        assertThat(bed.get("a", "/%0Ax:%20y", "x-path: a").status()).isEqualTo(400);
        assertThat(bed.get("a", "/", "x-slow: " + "a".repeat(60)).status()).isEqualTo(400);
        assertThat(bed.get("a", "/", "x-set: x-slow=" + "a".repeat(60)).status())
                .isEqualTo(500);
    }
}
