package io.headgate.proxy.template;

import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.RequestDetails;
import io.headgate.proxy.template.TemplatePart.Reference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies from a request all that some templates may read, so that they can be expanded when its head is gone. Maps are
 * looked up only then. Immutable.
 */
public final class VariableSaver {
    private final Map<Reference, Integer> positions = new HashMap<>();
    private final Reference[] variables;

    public VariableSaver(List<Template> templates) {
        variables = templates.stream()
                .flatMap(template -> template.inputs().stream())
                .filter(input -> !input.variable().isLate())
                .distinct()
                .toArray(Reference[]::new);
        for (int i = 0; i < variables.length; i++) {
            positions.put(variables[i], i);
        }
    }

    public SavedVariables save(FilterContext request) {
        return save(new VariableValues(request));
    }

    /** Saves the variables of a request that need not have a route. {@code ${rest}} and groups are empty. */
    public SavedVariables save(RequestDetails request, Supplier<String> requestId) {
        return save(VariableValues.withoutRoute(request, requestId));
    }

    private SavedVariables save(VariableValues request) {
        @Nullable String[] values = new @Nullable String[variables.length];
        for (int i = 0; i < variables.length; i++) {
            values[i] = request.value(variables[i]);
        }
        return new SavedVariables(positions, values);
    }
}
