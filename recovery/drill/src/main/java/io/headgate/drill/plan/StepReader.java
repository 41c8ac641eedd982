package io.headgate.drill.plan;

import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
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
 * Parses the runbook steps of a drill plan.
 *
 * @param steps names of all steps
 * @param journeys names of the plan's journeys
 * @param stores names of its data stores
 */
record StepReader(DeclaredNames steps, DeclaredNames journeys, DeclaredNames stores, SiteVariables variables) {
    private static final List<RunKind> LIMITABLE = List.of(RunKind.FAILOVER, RunKind.DISASTER, RunKind.FAILBACK);

    private static final String[] ACTIONS = {
        "drain", "shift", "wait", "fence", "promote", "rejoin", "verify", "command", "http", "confirm"
    };

    private static final IntRange ATTEMPTS = new IntRange(1, 100);
    private static final DurationBounds HELD = new DurationBounds(Duration.ZERO, Duration.ofHours(12));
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
    record Read(Named entry, List<RunbookStep> parts) {
        Read {
            parts = List.copyOf(parts);
        }

        String last() {
            return parts.isEmpty() ? entry.name() : parts.getLast().name();
        }
    }

    /** @param before the step that stands before it in the file; null: it is the first */
    Read read(Named entry, @Nullable String before) {
        List<RunbookStep> parts = variables.expand(entry.value()).object(section -> parts(section, entry, before));
        return new Read(entry, parts == null ? List.of() : parts);
    }

    private List<RunbookStep> parts(YamlSection section, Named entry, @Nullable String before) {
        String key = section.exactlyOne(ACTIONS);
        List<StepAction> actions =
                key == null ? List.of() : section.read(key, List.<StepAction>of(), at -> actions(key, at));
        SequencedSet<String> after = new LinkedHashSet<>(before == null ? List.of() : List.of(before));
        YamlValue said = section.find("after");
        if (said != null) {
            after.clear();
            for (YamlValue each : PlanValues.some(said)) {
                String name = steps.refer(each);
                if (name != null) {
                    after.add(name);
                }
            }
        }
        StepCondition requires = section.read("requires", StepCondition.OPEN, this::gate);
        StepCondition ensures = section.read("ensures", StepCondition.OPEN, this::gate);
        int attempts = section.integer("attempts", 1, ATTEMPTS);
        StepRollback undo = undo(section, key);
        var scope = new StepScope(
                only(section, key), SiteVariables.usesSource(entry.value().node()), rehearsal(section, key, actions));
        List<RunbookStep> parts = new ArrayList<>();
        for (StepAction action : actions) {
            Duration timeout = section.duration("timeout", usual(action), PlanValues.TIME);
            String name = actions.size() == 1 ? entry.name() : entry.name() + " " + share(action);
            parts.add(new RunbookStep(
                    name,
                    parts.isEmpty()
                            ? after
                            : new LinkedHashSet<>(List.of(parts.getLast().name())),
                    action,
                    parts.isEmpty() ? requires : StepCondition.OPEN,
                    ensures,
                    timeout,
                    attempts,
                    undo,
                    scope));
        }
        return parts;
    }

    private static Set<RunKind> only(YamlSection section, @Nullable String key) {
        YamlValue value = section.find("only");
        if (value == null) {
            return Set.of();
        }
        if ("fence".equals(key) || "promote".equals(key)) {
            section.conflict("only", "not allowed with " + key + ", because every kind of run needs this step");
        }
        if (value.isEmptyList()) {
            value.<Object>wrong("at least one of failover, disaster and failback");
        }
        return PlanValues.some(value).stream()
                .map(each -> each.oneOf(LIMITABLE, RunKind::word))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static List<String> rehearsal(YamlSection section, @Nullable String key, List<StepAction> actions) {
        YamlValue value = section.find("rehearse");
        if (value == null) {
            return List.of();
        }
        if (!"command".equals(key) && !"http".equals(key)) {
            section.conflict("rehearse", "not allowed with " + key + "; only command and http steps have this key");
            return List.of();
        }
        if (value.isWord("same") && "command".equals(key)) {
            return !actions.isEmpty() && actions.getFirst() instanceof StepAction.Command(var arguments)
                    ? arguments
                    : List.of();
        }
        return Objects.requireNonNullElse(PlanValues.command(value), List.of());
    }

    private static String share(StepAction action) {
        return action instanceof StepAction.Shift(var percent, var _) ? percent + "%" : action.word();
    }

    private static Duration usual(StepAction action) {
        return switch (action) {
            case StepAction.Drain(var over) -> over.plus(USUAL);
            case StepAction.Wait(var time) -> time.plus(USUAL);
            case StepAction.Confirm _ -> ASKED;
            case StepAction.Rejoin _ -> REJOINED;
            default -> USUAL;
        };
    }

    private @Nullable List<StepAction> actions(String key, YamlValue value) {
        if (key.equals("shift")) {
            return shares(value);
        }
        StepAction action = switch (key) {
            case "drain" -> drain(value);
            case "wait" -> {
                Duration time = PlanValues.time(value);
                yield time == null ? null : new StepAction.Wait(time);
            }
            case "fence" -> {
                String store = stores.refer(value);
                yield store == null ? null : new StepAction.Fence(store);
            }
            case "promote" -> {
                String store = stores.refer(value);
                yield store == null ? null : new StepAction.Promote(store);
            }
            case "rejoin" -> {
                String store = stores.refer(value);
                yield store == null ? null : new StepAction.Rejoin(store);
            }
            case "verify" -> {
                List<String> names = journeys.referEach(value);
                yield names == null ? null : new StepAction.Verify(names);
            }
            case "confirm" -> {
                String question = PlanValues.any(value);
                yield question == null ? null : new StepAction.Confirm(question);
            }
            default -> command(key, value);
        };
        return action == null ? null : List.of(action);
    }

    /** A time, or {@code true} for at once. */
    private static @Nullable StepAction drain(YamlValue value) {
        if (value.isWord("at-once")) {
            return new StepAction.Drain(Duration.ZERO);
        }
        Duration over = value.duration(SiteDrain.OVER);
        return over == null ? null : new StepAction.Drain(over);
    }

    private static @Nullable StepAction command(String key, YamlValue value) {
        if (key.equals("http")) {
            HttpStep request = JourneyReader.request(value);
            return request == null ? null : new StepAction.Call(request);
        }
        List<String> words = PlanValues.command(value);
        return words == null ? null : new StepAction.Command(words);
    }

    /** Shares that grow; a single one need not stand in a list. */
    private static @Nullable List<StepAction> shares(YamlValue value) {
        List<StepAction> shares = new ArrayList<>();
        int before = 0;
        for (YamlValue each : PlanValues.some(value)) {
            Integer percent = each.percent();
            if (percent == null) {
                return null;
            }
            if (percent <= before) {
                return each.wrong("more than " + before + "%, because each share must exceed the previous one");
            }
            shares.add(new StepAction.Shift(percent, before));
            before = percent;
        }
        return shares.isEmpty() ? value.wrong("at least one share, such as [5%, 25%, 100%]") : shares;
    }

    /** What a plan has to say, as nobody else can. */
    private static StepRollback undo(YamlSection section, @Nullable String key) {
        boolean isOwn = "command".equals(key) || "http".equals(key);
        if (!isOwn) {
            if (key != null && section.has("undo")) {
                section.conflict("undo", "not allowed with " + key + ", which Headgate rolls back automatically");
            }
            return new StepRollback.Usual();
        }
        StepRollback undo = section.require("undo", value -> {
            if (value.isWord("nothing")) {
                return new StepRollback.Nothing();
            }
            StepAction action = command(value.isMapping() ? "http" : "command", value);
            return action == null ? null : new StepRollback.By(action);
        });
        return undo == null ? new StepRollback.Nothing() : undo;
    }

    @Nullable
    StepCondition gate(YamlValue value) {
        return value.object(this::gate);
    }

    StepCondition gate(YamlSection section) {
        List<String> names = section.read("journeys", List.<String>of(), journeys::referEach);
        SequencedMap<String, Duration> lag = new LinkedHashMap<>(PlanValues.map(
                section.find("lag"),
                entry -> stores.refer(entry) ? entry.value().duration(PlanValues.TIME) : null));
        List<String> command = section.read("command", List.<String>of(), PlanValues::command);
        Duration lasting = section.duration("for", Duration.ZERO, HELD);
        return new StepCondition(names, lag, command, lasting);
    }
}
