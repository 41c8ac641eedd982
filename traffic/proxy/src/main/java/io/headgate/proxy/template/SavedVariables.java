package io.headgate.proxy.template;

import io.headgate.proxy.template.TemplatePart.Reference;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The variables that a {@link VariableSaver} has copied from one request. Immutable. */
public final class SavedVariables {
    /** The variables of a request whose head could not be parsed, which are all empty. */
    public static final SavedVariables NONE = new SavedVariables(Map.of(), new String[0]);

    private final Map<Reference, Integer> positions;
    /** An element is null if its variable has reached a limit. */
    private final @Nullable String[] values;

    SavedVariables(Map<Reference, Integer> positions, @Nullable String[] values) {
        this.positions = positions;
        this.values = values;
    }

    /** Returns the unescaped text of one of the saver's templates, or null if a limit was reached. */
    public @Nullable String expand(Template template, LateValues late) {
        return template.expandUnescaped(with(late));
    }

    Expansion with(LateValues late) {
        return new Expansion(reference -> value(reference, late));
    }

    private @Nullable String value(Reference reference, LateValues late) {
        Variable variable = reference.variable();
        if (!variable.isLate()) {
            Integer position = positions.get(reference);
            String saved = position == null ? "" : values[position];
            // A log saves its variables before the request is routed, and so before it has a trace.
            boolean isOfTrace = variable == Variable.TRACE_ID || variable == Variable.SPAN_ID;
            return isOfTrace && "".equals(saved) ? late.other(variable) : saved;
        }
        return switch (variable) {
            case USER, CLAIM -> VariableValues.ofUser(reference, late.user());
            case STATUS -> Integer.toString(late.status());
            case RESPONSE_HEADER -> late.responseHeader(reference.argument());
            case ENDPOINT_HEADER -> late.endpointHeader(reference.argument());
            default -> late.other(variable);
        };
    }
}
