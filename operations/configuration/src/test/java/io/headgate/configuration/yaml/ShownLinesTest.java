package io.headgate.configuration.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ObjectId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What somebody has written is shown as text that moves nothing and begins no line. */
class ShownLinesTest {
    /** A key, a file's name and a value are what somebody has chosen. */
    @Test
    void aProblemAndADifferenceAreLines() {
        var problems = new Problems();
        problems.error(Problem.Kind.VALUE, new Source("a\nb.yaml", 1, 1), "pools.\u001b[2J", "no");
        assertThat(problems.sorted())
                .extracting(Problem::toString)
                .containsExactly("a\\u000ab.yaml:1:1 pools.\\u001b[2J: no");
        ConfigDiff diff = ConfigDiff.changed(
                new ObjectId("pools", "api"), Map.of("key", "a"), Map.of("key", "b\u009b1m", "x\n+ pools/forged", "c"));
        assertThat(ConfigDiff.text(List.of(diff)).lines()).hasSize(3).noneMatch(line -> line.startsWith("+ "));
        assertThat(ConfigDiff.text(List.of(diff))).contains("\\u009b1m");
    }
}
