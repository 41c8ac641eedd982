package io.headgate.specs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs TLC on the models, as many at once as there are cores. They do not depend on the Java code, so only the
 * exhaustive level checks them. The time limit is for a search that never ends.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("exhaustive")
class SpecsTest {
    private static final Duration TIME_LIMIT = Duration.ofMinutes(14);

    private final Catalogue catalogue = Catalogue.here();
    private final Judge judge = new Judge(Boolean.getBoolean("specs.update"));

    @TestFactory
    Stream<DynamicContainer> everyModelHoldsOrIsRefutedAsRecorded() {
        return catalogue.specs().stream()
                .map(spec -> DynamicContainer.dynamicContainer(
                        spec,
                        catalogue.models(spec).stream()
                                .map(model -> DynamicTest.dynamicTest(model.name(), () -> check(model)))));
    }

    private void check(Model model) throws IOException, InterruptedException {
        // Traces are repeatable only with one worker. Large models have none, and two workers also enable C2.
        var tlc = new Tlc(catalogue.specFolder(), /* workers= */ model.isLarge() ? 2 : 1, TIME_LIMIT);
        assertThat(judge.complaint(model, tlc.run(model, _ -> {}))).isEmpty();
    }
}
