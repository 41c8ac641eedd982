package io.headgate.drill.plan;

import io.headgate.configuration.yaml.Problem;
import java.util.List;

/** What came of reading a plan. */
public sealed interface PlanResult {
    /** Everything that is wrong, or worth a look, by place. */
    List<Problem> problems();

    /**
     * It is accepted.
     *
     * @param text of the file
     */
    record Valid(DrillPlan plan, String text, List<Problem> problems) implements PlanResult {
        public Valid {
            problems = List.copyOf(problems);
        }
    }

    /** It is refused. */
    record Invalid(List<Problem> problems) implements PlanResult {
        public Invalid {
            problems = List.copyOf(problems);
        }
    }
}
