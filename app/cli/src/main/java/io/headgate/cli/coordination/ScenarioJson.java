package io.headgate.cli.coordination;

import io.headgate.coordination.ReplicaScenario;
import io.headgate.coordination.ReplicaScenario.Merged;
import io.headgate.coordination.ReplicaScenario.Step;
import io.headgate.coordination.ReplicaScenario.Violation;
import io.headgate.coordination.ReplicatedObject.Update;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.core.JsonGenerator;

/** Writes a scenario as JSON. Steps are numbered from 1, as in {@link ScenarioText}. */
final class ScenarioJson {
    private ScenarioJson() {}

    static void write(JsonGenerator json, ScenarioText text) {
        ReplicaScenario<ObjectState> scenario = text.scenario();
        json.writeObjectPropertyStart("scenario");
        property(json, "serialRun", text.serialCalls());
        property(json, "start", scenario.start().state().variables());
        json.writeArrayPropertyStart("steps");
        for (int i = 0; i < scenario.steps().size(); i++) {
            step(json, text, i);
        }
        json.writeEndArray();
        switch (scenario.violation()) {
            case Violation.BrokenInvariant<ObjectState>(var merged, var name) -> {
                violation(json, "invariant", List.of(merged));
                property(json, "invariant", name);
            }
            case Violation.UnexplainedResult<ObjectState>(var merged, var event, var _) -> {
                violation(json, "result", List.of(merged));
                property(json, "step", event + 1);
            }
            case Violation.Divergence<ObjectState>(var one, var other) ->
                violation(json, "divergence", List.of(one, other));
            case Violation.Undefined<ObjectState>(var problem) -> {
                violation(json, "evaluation", List.of());
                property(json, "error", problem);
            }
        }
        json.writeEndObject();
    }

    private static void step(JsonGenerator json, ScenarioText text, int number) {
        var event = text.scenario().history().event(number);
        Step<ObjectState> step = text.scenario().steps().get(number);
        json.writeStartObject();
        property(json, "process", text.process(number));
        property(json, "operation", event.operation().toString());
        property(
                json,
                "knows",
                IntStream.rangeClosed(1, number)
                        .filter(other -> (event.known() >> (other - 1) & 1) != 0)
                        .boxed()
                        .toList());
        property(json, "before", step.before().variables());
        Optional.ofNullable(step.update()).flatMap(Update::result).ifPresent(value -> property(json, "result", value));
        Optional.ofNullable(step.after()).ifPresent(state -> property(json, "after", state.variables()));
        json.writeEndObject();
    }

    private static void violation(JsonGenerator json, String kind, List<Merged<ObjectState>> merges) {
        json.writeArrayPropertyStart("merged");
        for (Merged<ObjectState> merged : merges) {
            json.writeStartObject();
            property(
                    json,
                    "order",
                    merged.order().stream().map(event -> event + 1).toList());
            property(json, "state", merged.state().variables());
            json.writeEndObject();
        }
        json.writeEndArray();
        property(json, "violation", kind);
    }

    /** @param value a value of an expression, or an {@code Integer} */
    static void property(JsonGenerator json, String name, Object value) {
        json.writeName(name);
        value(json, value);
    }

    private static void value(JsonGenerator json, Object value) {
        switch (value) {
            case Boolean flag -> json.writeBoolean(flag);
            case Number number -> json.writeNumber(number.longValue());
            case List<?> list -> {
                json.writeStartArray();
                list.forEach(item -> value(json, item));
                json.writeEndArray();
            }
            case Map<?, ?> map -> {
                json.writeStartObject();
                map.forEach((key, entry) -> property(json, key.toString(), entry));
                json.writeEndObject();
            }
            default -> json.writeString(value.toString());
        }
    }
}
