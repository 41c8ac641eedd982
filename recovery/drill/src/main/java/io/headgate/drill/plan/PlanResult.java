package io.headgate.drill.plan;

import io.headgate.configuration.yaml.ConfigProblem;
import java.util.List;

/** The result of parsing a drill plan: the valid plan, or its problems. */
public sealed interface PlanResult {
    /** Everything that is wrong, or worth a look, by place. */
    List<ConfigProblem> problems();

    /**
     * It is accepted.
     *
     * @param text of the file
     */
    record Valid(DrillPlan plan, String text, List<ConfigProblem> problems) implements PlanResult {
        public Valid {
            problems = List.copyOf(problems);
        }
    }

    /** It is refused. */
    record Invalid(List<ConfigProblem> problems) implements PlanResult {
        public Invalid {
            problems = List.copyOf(problems);
        }
    }
}
