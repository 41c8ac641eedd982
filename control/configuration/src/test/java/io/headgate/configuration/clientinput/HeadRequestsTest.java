package io.headgate.configuration.clientinput;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.filter.RouteTestbed;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeadRequestsTest {
    private static final String OTHERS_ONLY = "pool: app, access: { allow: [10.0.0.0/8] }";

    @AutoClose
    private final RouteTestbed testbed = new RouteTestbed(Version.HTTP_1_1);

    HeadRequestsTest() throws Exception {}

    private int status(String method) throws Exception {
        return testbed.send(method, "/a", BodyPublishers.noBody()).statusCode();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            method: [GET]                           | 403
            all: [{ method: [GET, PUT] }]           | 403
            method: [GET], not: { method: [HEAD] }  | 200
            """)
    void aRestrictionOfGetCoversHeadUnlessItIsExcluded(String condition, int status) throws Exception {
        testbed.serve("routes: [{ match: { path: /a, " + condition + " }, " + OTHERS_ONLY + " }, { pool: app }]");

        assertThat(status("GET")).isEqualTo(403);
        assertThat(status("HEAD")).isEqualTo(status);
        assertThat(status("POST")).isEqualTo(200);
    }

    @Test
    void aRouteForHeadOnTheSamePathKeepsItsRequests() throws Exception {
        testbed.serve("routes: [{ match: { path: /a, method: [GET] }, " + OTHERS_ONLY + " },"
                + " { match: { path: /a, method: [HEAD] }, pool: app }]");

        assertThat(status("HEAD")).isEqualTo(200);
    }

    @Test
    void checkNotesOnlyTheRoutesWithARestrictionOfTheirOwn() {
        String host = """
            access: { allow: [10.0.0.0/8] }, routes: [{ match: { path: /a, method: [GET] }, pool: app }, \
            { match: { path: /b, method: [GET] }, respond: { status: 403 } }, { pool: app }]""";

        assertThat(CheckNotes.of("", host)).singleElement().asString().contains("routes[1]", "matches HEAD too");
    }
}
