package io.headgate.console.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.admin.AdminServer.Answer;
import io.headgate.console.data.DataRow;
import io.headgate.console.view.Banner;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CachePageTest {
    @Test
    void aPurgeWithPendingNodesNamesThemAndIsNotDone() throws IOException {
        DataRow result = DataRow.of(Answer.json(
                202,
                Map.of(
                        "purged", List.of("east-1", "east-2"),
                        "pending", List.of(Map.of("node", "west-1", "state", "running")),
                        "warnings", List.of())));

        assertThat(CachePage.purgeResult(result).stream().map(Banner::html))
                .singleElement()
                .asString()
                .contains("Purged on 2 nodes, and pending on 1.", "west-1: running")
                .doesNotContain("Done");
    }
}
