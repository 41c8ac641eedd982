package io.headgate.configuration;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.ConfigProblem;
import java.util.List;

/** The result of reading a configuration: a complete model with its warnings, or the problems that make it invalid. */
public sealed interface ConfigResult {

    /**
     * The file is accepted.
     *
     * @param configuration the model, with every default resolved
     * @param warnings what the author should look at, by place
     */
    record Valid(Configuration configuration, List<ConfigProblem> warnings) implements ConfigResult {
        public Valid {
            warnings = List.copyOf(warnings);
        }
    }

    /**
     * The file is refused.
     *
     * @param problems all errors and warnings, by place; at least one error
     */
    record Invalid(List<ConfigProblem> problems) implements ConfigResult {
        public Invalid {
            problems = List.copyOf(problems);
            if (problems.stream().noneMatch(problem -> problem.severity() == ConfigProblem.Severity.ERROR)) {
                throw new IllegalArgumentException("problems: " + problems + " (expected: at least one error)");
            }
        }
    }
}
