package io.headgate.cache.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class PurgeAdviceTest {
    private final PurgeAdvice advice =
            new PurgeAdvice(((ConfigResult.Valid) ConfigReader.read("front.yaml", """
            listeners: { web: { bind: "127.0.0.1:8080" } }
            pools: { app: { endpoints: ["127.0.0.1:9000"] } }
            hosts: { h: { routes: [{ pool: app, cache: true }] } }
            """)).configuration());

    @Test
    void aPrefixWithAQueryAndATagWithAStarGetAWarning() {
        assertThat(advice.warnings(List.of(new Purge.Prefix("h/a?"), new Purge.Tag("a"))))
                .isEmpty();
        assertThat(advice.warnings(List.of(new Purge.Prefix("h/a?utm_source=1"), new Purge.Tag("a*"))))
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("without their ignored parameters"),
                        warning -> assertThat(warning).contains("is no wildcard"));
    }
}
