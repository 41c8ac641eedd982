package io.headgate.failover.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SynchronousStandbysTest {
    private static boolean commits(String setting, String... standbys) {
        return SynchronousStandbys.parse(setting).isSatisfiedBy(List.of(standbys));
    }

    @Test
    void anEmptySettingNeedsNoStandby() {
        assertThat(commits("")).isTrue();
        assertThat(commits(" ")).isTrue();
    }

    @Test
    void aPlainListNeedsOneOfItsNames() {
        assertThat(commits("east, north", "NORTH")).isTrue();
        assertThat(commits("east, north", "reports")).isFalse();
        assertThat(commits("2", "2")).isTrue();
    }

    @Test
    void aCountNeedsThatManyListedStandbys() {
        for (String setting : List.of("2 (a, b, c)", "FIRST 2 (a,b,c)", "any 2(a, b, c)")) {
            assertThat(commits(setting, "a", "c")).as(setting).isTrue();
            assertThat(commits(setting, "a", "a")).as(setting).isTrue();
            assertThat(commits(setting, "a", "d")).as(setting).isFalse();
        }
    }

    @Test
    void aWildcardMatchesEveryStandbyButNeedsOne() {
        assertThat(commits("*", "walreceiver")).isTrue();
        assertThat(commits("*")).isFalse();
        assertThat(commits("ANY 2 (*)", "a")).isFalse();
    }

    @Test
    void quotedNamesMayContainPunctuationAndKeywords() {
        assertThat(SynchronousStandbys.parse("ANY 1 (\"db-1, (old)\", \"say \"\"hi\"\"\", \"first\")")
                        .names())
                .containsExactly("db-1, (old)", "say \"hi\"", "first");
        assertThat(commits("\"East-1\"", "east-1")).isTrue();
    }
}
