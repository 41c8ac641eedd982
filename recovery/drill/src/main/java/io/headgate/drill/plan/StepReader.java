package io.headgate.drill.plan;

import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.yaml.DurationRange;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.Names;
import io.headgate.configuration.yaml.Section;
import io.headgate.configuration.yaml.Value;
import io.headgate.configuration.yaml.Value.Named;
import io.headgate.probe.HttpStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the steps of a runbook.
 *
 * @param steps names of all steps
 * @param journeys names of the plan's journeys
 * @param stores names of its data stores
 */
record StepReader(Names steps, Names journeys, Names stores, SiteVariables variables) {
    private static final List<RunKind> LIMITABLE = List.of(RunKind.FAILOVER, RunKind.DISASTER, RunKind.FAILBACK);

    private static final String[] ACTIONS = {
        "drain", "shift", "wait", "fence", "promote", "rejoin", "verify", "command", "http", "confirm"
    };

    private static final IntRange ATTEMPTS = new IntRange(1, 100);
    private static final DurationRange HELD = new DurationRange(Duration.ZERO, Duration.ofHours(12));
    private static final Duration USUAL = Duration.ofMinutes(1);

    /** Somebody may have to be woken up. */
    private static final Duration ASKED = Duration.ofHours(1);

    /** A copy may have to be made anew. */
    private static final Duration REJOINED = Duration.ofHours(12);

    /**
     * What a step of the file became: one, or for each share of a {@code shift} one.
     *
     * @param entry where it stands
     * @param parts each after the one before; empty if it is refused
     */
    record Read(Named entry, List<Step> parts) {
        Read {
            parts = List.copyOf(parts);
        }

        String last() {
            return parts.isEmpty() ? entry.name() : parts.getLast().name();
        }
    }

    /** @param before the step that stands before it in the file; null: it is the first */
    Read read(Named entry, @Nullable String before) {
        List<Step> parts = variables.expand(entry.value()).object(section -> parts(section, entry, before));
        return new Read(entry, parts == null ? List.of() : parts);
    }

    private List<Step> parts(Section section, Named entry, @Nullable String before) {
        String key = section.exactlyOne(ACTIONS);
        List<Action> actions = key == null ? List.of() : section.read(key, List.<Action>of(), at -> actions(key, at));
        SequencedSet<String> after = new LinkedHashSet<>(before == null ? List.of() : List.of(before));
        Value said = section.find("after");
        if (said != null) {
            after.clear();
            for (Value each : Text.some(said)) {
                String name = steps.refer(each);
                if (name != null) {
                    after.add(name);
                }
            }
        }
        Gate requires = section.read("requires", Gate.OPEN, this::gate);
        Gate ensures = section.read("ensures", Gate.OPEN, this::gate);
        int attempts = section.integer("attempts", 1, ATTEMPTS);
        Undo undo = undo(section, key);
        var scope = new StepScope(
                only(section, key), SiteVariables.usesSource(entry.value().node()), rehearsal(section, key, actions));
        List<Step> parts = new ArrayList<>();
        for (Action action : actions) {
            Duration timeout = section.duration("timeout", usual(action), Text.TIME);
            String name = actions.size() == 1 ? entry.name() : entry.name() + " " + share(action);
            parts.add(new Step(
                    name,
                    parts.isEmpty()
                            ? after
                            : new LinkedHashSet<>(List.of(parts.getLast().name())),
                    action,
                    parts.isEmpty() ? requires : Gate.OPEN,
                    ensures,
                    timeout,
                    attempts,
                    undo,
                    scope));
        }
        return parts;
    }

    private static Set<RunKind> only(Section section, @Nullable String key) {
        Value value = section.find("only");
        if (value == null) {
            return Set.of();
        }
        if ("fence".equals(key) || "promote".equals(key)) {
            section.conflict(
                    "only", "beside " + key + " (expected: no limit, because every kind of run needs this step)");
        }
        if (value.isEmptyList()) {
            value.<Object>wrong("at least one of failover, disaster and failback");
        }
        return Text.some(value).stream()
                .map(each -> each.oneOf(LIMITABLE, RunKind::word))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static List<String> rehearsal(Section section, @Nullable String key, List<Action> actions) {
        Value value = section.find("rehearse");
        if (value == null) {
            return List.of();
        }
        if (!"command".equals(key) && !"http".equals(key)) {
            section.conflict("rehearse", "beside " + key + " (expected: only beside command or http)");
            return List.of();
        }
        if (value.isWord("same") && "command".equals(key)) {
            return !actions.isEmpty() && actions.getFirst() instanceof Action.Command(var arguments)
                    ? arguments
                    : List.of();
        }
        return Objects.requireNonNullElse(Text.command(value), List.of());
    }

    private static String share(Action action) {
        return action instanceof Action.Shift(var percent, var _) ? percent + "%" : action.word();
    }

    private static Duration usual(Action action) {
        return switch (action) {
            case Action.Drain(var over) -> over.plus(USUAL);
            case Action.Wait(var time) -> time.plus(USUAL);
            case Action.Confirm _ -> ASKED;
            case Action.Rejoin _ -> REJOINED;
            default -> USUAL;
        };
    }

    private @Nullable List<Action> actions(String key, Value value) {
        if (key.equals("shift")) {
            return shares(value);
        }
        Action action = switch (key) {
            case "drain" -> drain(value);
            case "wait" -> {
                Duration time = Text.time(value);
                yield time == null ? null : new Action.Wait(time);
            }
            case "fence" -> {
                String store = stores.refer(value);
                yield store == null ? null : new Action.Fence(store);
            }
            case "promote" -> {
                String store = stores.refer(value);
                yield store == null ? null : new Action.Promote(store);
            }
            case "rejoin" -> {
                String store = stores.refer(value);
                yield store == null ? null : new Action.Rejoin(store);
            }
            case "verify" -> {
                List<String> names = journeys.referEach(value);
                yield names == null ? null : new Action.Verify(names);
            }
            case "confirm" -> {
                String question = Text.any(value);
                yield question == null ? null : new Action.Confirm(question);
            }
            default -> command(key, value);
        };
        return action == null ? null : List.of(action);
    }

    /** A time, or {@code true} for at once. */
    private static @Nullable Action drain(Value value) {
        if (value.isWord("at-once")) {
            return new Action.Drain(Duration.ZERO);
        }
        Duration over = value.duration(SiteDrain.OVER);
        return over == null ? null : new Action.Drain(over);
    }

    private static @Nullable Action command(String key, Value value) {
        if (key.equals("http")) {
            HttpStep request = JourneyReader.request(value);
            return request == null ? null : new Action.Call(request);
        }
        List<String> words = Text.command(value);
        return words == null ? null : new Action.Command(words);
    }

    /** Shares that grow; a single one need not stand in a list. */
    private static @Nullable List<Action> shares(Value value) {
        List<Action> shares = new ArrayList<>();
        int before = 0;
        for (Value each : Text.some(value)) {
            Integer percent = each.percent();
            if (percent == null) {
                return null;
            }
            if (percent <= before) {
                return each.wrong("more than " + before + "%, as shares grow");
            }
            shares.add(new Action.Shift(percent, before));
            before = percent;
        }
        return shares.isEmpty() ? value.wrong("at least one share, such as [5%, 25%, 100%]") : shares;
    }

    /** What a plan has to say, as nobody else can. */
    private static Undo undo(Section section, @Nullable String key) {
        boolean isOwn = "command".equals(key) || "http".equals(key);
        if (!isOwn) {
            if (key != null && section.has("undo")) {
                section.conflict("undo", "beside " + key + " (expected: nothing, it is put back by itself)");
            }
            return new Undo.Usual();
        }
        Undo undo = section.require("undo", value -> {
            if (value.isWord("nothing")) {
                return new Undo.Nothing();
            }
            Action action = command(value.isMapping() ? "http" : "command", value);
            return action == null ? null : new Undo.By(action);
        });
        return undo == null ? new Undo.Nothing() : undo;
    }

    @Nullable
    Gate gate(Value value) {
        return value.object(this::gate);
    }

    Gate gate(Section section) {
        List<String> names = section.read("journeys", List.<String>of(), journeys::referEach);
        SequencedMap<String, Duration> lag = new LinkedHashMap<>(Text.map(
                section.find("lag"),
                entry -> stores.refer(entry) ? entry.value().duration(Text.TIME) : null));
        List<String> command = section.read("command", List.<String>of(), Text::command);
        Duration lasting = section.duration("for", Duration.ZERO, HELD);
        return new Gate(names, lag, command, lasting);
    }
}
