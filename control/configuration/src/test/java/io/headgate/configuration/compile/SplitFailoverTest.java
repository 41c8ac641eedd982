package io.headgate.configuration.compile;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.filter.RouteTestbed;
import java.net.http.HttpClient.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SplitFailoverTest {
    @AutoClose
    private final RouteTestbed bed = new RouteTestbed(Version.HTTP_1_1);

    SplitFailoverTest() throws Exception {}

    @ParameterizedTest
    @CsvSource({"1, 200 app", "0, 503"})
    void aPoolWithoutAnAvailableEndpointLeavesItsShareToThoseWithAWeight(int weight, String expected) throws Exception {
        bed.serve(
                "routes: [{ split: { gone: 9, shadow: 0, app: " + weight + " } }]",
                "gone: { endpoints: [{ address: '127.0.0.1:1', drain: true }] }");

        Set<String> responses = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            responses.add(RouteTestbed.summary(bed.get("/")));
        }

        assertThat(responses).allMatch(response -> response.startsWith(expected));
    }

    @Test
    void aPoolWithoutHealthChecksIsPassedOverOnceItHasRefusedConnections() throws Exception {
        bed.serve("routes: [{ split: { dead: 99, app: 1 } }]", "dead: { endpoints: ['127.0.0.1:1'] }");

        List<Integer> statuses = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            statuses.add(bed.get("/").statusCode());
        }

        assertThat(statuses).filteredOn(status -> status != 200).hasSizeBetween(1, 5);
    }
}
