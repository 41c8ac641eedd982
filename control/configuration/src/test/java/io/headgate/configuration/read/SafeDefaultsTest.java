package io.headgate.configuration.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.PoolConfig.WhenAllDown;
import io.headgate.configuration.model.RateLimitConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the defaults that depend on how an object is used, or on another key. */
final class SafeDefaultsTest {
    private static Configuration read(String listener, String pool, String topLevel) {
        ConfigResult result = ConfigReader.read("front.yaml", """
                listeners: { a: { bind: "127.0.0.1:8080", %s } }
                pools: { p: { endpoints: ["127.0.0.1:1"], %s } }
                %s
                """.formatted(listener, pool, topLevel));
        if (!(result instanceof ConfigResult.Valid valid)) {
            throw new AssertionError(result);
        }
        return valid.configuration();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            protocol: tcp, pool: p | ''                                 | 0  | REFUSE
            protocol: tcp, pool: p | panic: 50%, when-all-down: use-all | 50 | USE_ALL
            protocol: udp, pool: p | ''                                 | 50 | USE_ALL
            protocol: http         | ''                                 | 50 | USE_ALL
            """)
    void onlyThePoolOfATcpListenerFailsClosed(String listener, String keys, int panic, WhenAllDown whenAllDown) {
        PoolConfig pool = read(listener, keys, "").pools().getFirst();

        assertThat(pool.panicPercent()).isEqualTo(panic);
        assertThat(pool.whenAllDown()).isEqualTo(whenAllDown);
    }

    @ParameterizedTest
    @CsvSource({"'', false", "pending: 5, false", "connections: 1000, true", "requests: 1000, true"})
    void tunnelsCountOnlyTowardsWrittenLimits(String limits, boolean counts) {
        assertThat(read("", "limits: { " + limits + " }", "")
                        .pools()
                        .getFirst()
                        .limits()
                        .countsAll())
                .isEqualTo(counts);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rate: 120/m                      | ''               | 120
            rate: 120/m, key: "header:x-key" | ''               | 120
            rate: 120/m, burst: 7            | rate-limits: [a] | 7
            rate: 120/m, key: all            | ''               | 2
            rate: 120/m                      | rate-limits: [a] | 2
            """)
    void aRateAdmitsItsRequestsAtOnceUnlessItProtectsACapacity(String limit, String pool, int burst) {
        var read = (RateLimitConfig) read("", pool, "limits: { a: { " + limit + " } }")
                .all(ObjectKind.LIMITS)
                .getFirst();

        assertThat(read.quota().burst()).isEqualTo(burst);
    }

    @ParameterizedTest
    @CsvSource({"'', true", "drain: 30s, false"})
    void aWrittenDrainIsNotExtended(String key, boolean isExtended) {
        assertThat(read("", "", key).extendsDrain()).isEqualTo(isExtended);
    }

    @ParameterizedTest
    @CsvSource({"3m, 5", "4m, 8", "8m, 16"})
    void replicasThatStartSlowlyGetTimeToBecomeReady(String startUp, int readyMinutes) {
        String scaling = """
            scaling:
              s:
                pool: p
                max-replicas: 5
                replica: { requests: 5 }
                policy: forecast
                behavior: { start-up: %s }
                actuator: { kubernetes: { deployment: a } }
            """.formatted(startUp);

        assertThat(read("", "", scaling)
                        .all(ObjectKind.SCALING)
                        .getFirst()
                        .behavior()
                        .ready())
                .hasMinutes(readyMinutes);
    }
}
