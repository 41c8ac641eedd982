package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyPlaceholders;
import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.request.PendingMatcher;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.header.HeaderEdit;
import io.headgate.importer.header.HeaderEditWriter;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.WholeRegex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The edits of the {@code header} directives that a branch has passed. A directive with a matcher stays undecided if it
 * can, and becomes an entry of {@code headers.rules}, so that it does not double the routes. Confined to its run.
 */
final class ResponseHeaders {
    /** Bounds the comparisons between the matchers for one header, whose number is quadratic. */
    private static final int MAX_COMPARED = 8;

    /**
     * The edits of one handler.
     *
     * @param guard its matcher, unless that is known to match
     * @param onResponse the conditions of its option {@code match}
     * @param isDefault whether it applies only to a response that has none of its headers
     */
    private record Group(
            List<HeaderEdit> edits, @Nullable PendingMatcher guard, List<OutputMap> onResponse, boolean isDefault) {
        boolean overlaps(Group other) {
            return edits.stream()
                    .anyMatch(edit -> other.edits.stream()
                            .anyMatch(each -> edit.covers(each.name()) || each.covers(edit.name())));
        }

        /** Whether a request may meet the matcher of this group and of another, in a list that has this one too. */
        boolean competesWith(List<Group> groups) {
            return groups.size() > MAX_COMPARED
                    || groups.stream()
                                    .filter(other ->
                                            guard == null || other.guard == null || !guard.excludes(other.guard))
                                    .count()
                            > 1;
        }

        Group decided() {
            return new Group(edits, null, onResponse, isDefault);
        }

        List<OutputMap> cases() {
            return guard == null ? List.of(new OutputMap()) : guard.cases();
        }
    }

    /** Caddy makes these before there is a response, so an endpoint's headers join them. */
    private final List<Group> early = new ArrayList<>();

    /** Caddy makes these when a handler writes its response, but not after an error. */
    private final List<Group> deferred = new ArrayList<>();

    ResponseHeaders copy() {
        ResponseHeaders copy = afterError();
        copy.deferred.addAll(deferred);
        return copy;
    }

    ResponseHeaders afterError() {
        var copy = new ResponseHeaders();
        copy.early.addAll(early);
        return copy;
    }

    /** Applies the directive {@code header}. A single removal defers all of its lines. */
    void add(CaddyDirective header, @Nullable PendingMatcher guard, CaddyPlaceholders placeholders) {
        header.translated();
        List<CaddyDirective> lines =
                new ArrayList<>(header.args().isEmpty() ? header.children() : List.of(header.inner()));
        List<OutputMap> onResponse = header.children("match").stream()
                .flatMap(match -> (match.args().isEmpty() ? match.children() : List.of(match.inner())).stream())
                .map(ResponseHeaders::condition)
                .toList();
        boolean isDeferred = !header.children("defer").isEmpty()
                || !onResponse.isEmpty()
                || lines.stream().anyMatch(line -> line.name().matches("[->].*"));
        List<CaddyDirective> defaults =
                lines.stream().filter(line -> line.name().startsWith("?")).toList();
        lines.removeIf(line -> line.name().matches("defer|match|\\?.*"));
        var group = new Group(
                HeaderOperations.readForResponse(lines, placeholders), guard, onResponse, /* isDefault= */ false);
        if (isDeferred) {
            deferred.addFirst(group);
        } else {
            early.add(group);
            lines.stream()
                    .filter(line -> line.args().size() > 1 && !line.name().contains("*"))
                    .forEach(line -> line.entry()
                            .differs("Without defer or >, Caddy replaces nothing in an endpoint's header,"
                                    + " so it is left out."));
        }
        if (!defaults.isEmpty()) {
            deferred.addFirst(new Group(
                    HeaderOperations.readForResponse(defaults, placeholders), guard, List.of(), /* isDefault= */ true));
        }
    }

    private static OutputMap condition(CaddyDirective matcher) {
        if (matcher.name().equals("status")) {
            return text(
                    "status",
                    matcher.args().stream()
                            .map(status -> status.replaceAll("\\D", "."))
                            .collect(Collectors.joining("|")));
        }
        if (!matcher.name().equals("header") || !matcher.arg(0).matches("!?[\\w-]+")) {
            throw new NoEquivalentException("Headgate matches a response by its status and its headers.");
        }
        matcher.entry().differs("Headgate tests the header before any edit.");
        String name = matcher.arg(0).toLowerCase(Locale.ROOT);
        if (name.startsWith("!")) {
            return lacks(name.substring(1));
        }
        String value = matcher.args().size() > 1 ? matcher.arg(1) : "*";
        return text(
                "response-header." + name,
                value.equals("*") ? ".+" : WholeRegex.quote(value).replaceAll("^\\\\\\*|\\\\\\*$", ".*"));
    }

    private static OutputMap lacks(String header) {
        return text("response-header." + header, "^$");
    }

    private static OutputMap text(String variable, String regex) {
        return OutputMap.of(
                "text", OutputMap.of("template", "${" + variable + "}").put("regex", regex));
    }

    /**
     * Writes the edits of a route.
     *
     * @param own the edits of the handler that responds
     * @param section {@code success} if the own and the deferred edits do not apply to errors, else {@code response}
     * @param hasEndpoint whether the response can have any header before the edits
     */
    void writeTo(OutputMap route, List<HeaderEdit> own, String section, boolean hasEndpoint) {
        List<Group> before = decide(early, hasEndpoint, /* areEarly= */ true);
        List<HeaderEdit> additions = asAdditions(before.stream()
                .filter(group -> group.guard() == null)
                .flatMap(group -> group.edits().stream())
                .toList());
        var writer = new HeaderEditWriter();
        if (section.equals("response")) {
            writer.add(section, own).add("response", additions);
        } else {
            writer.add("response", additions).add(section, own);
        }
        for (Group group : before) {
            if (group.guard() != null) {
                List<HeaderEdit> edits = hasEndpoint
                        ? asAdditions(group.edits())
                        : group.edits().stream().filter(HeaderEdit::hasValue).toList();
                group.cases().forEach(match -> writer.add("response", match, edits));
            }
        }
        List<HeaderEdit> made = new ArrayList<>(own);
        made.addAll(additions);
        for (Group group : decide(deferred, hasEndpoint, /* areEarly= */ false)) {
            Optional<List<OutputMap>> conditions =
                    group.isDefault() ? absence(group, made) : Optional.of(group.onResponse());
            conditions.ifPresent(all ->
                    group.cases().forEach(match -> writer.add(section, joined(match, all), group.edits())));
            if (group.guard() == null && group.onResponse().isEmpty() && conditions.isPresent()) {
                made.addAll(group.edits());
            }
        }
        writer.writeTo(route);
    }

    /** Returns the conditions under which a response lacks the headers of a default, unless an edit has set one. */
    private static Optional<List<OutputMap>> absence(Group defaults, List<HeaderEdit> made) {
        List<OutputMap> conditions = new ArrayList<>();
        for (HeaderEdit edit : defaults.edits()) {
            Optional<HeaderEdit> last = made.reversed().stream()
                    .filter(each -> each.covers(edit.name()) && each.kind() != HeaderEdit.Kind.REPLACE)
                    .findFirst();
            if (last.filter(HeaderEdit::hasValue).isPresent()) {
                return Optional.empty();
            } else if (last.isEmpty()) {
                conditions.add(lacks(edit.name()));
            }
        }
        return Optional.of(conditions);
    }

    private static OutputMap joined(OutputMap match, List<OutputMap> conditions) {
        OutputMap all = match.copy();
        for (OutputMap condition : conditions) {
            if (all.has("text")) {
                all.add("all", condition);
            } else {
                all.putAll(condition);
            }
        }
        return all;
    }

    /** Splits the branch by the matchers whose edits rules cannot express, and returns the groups that may apply. */
    private List<Group> decide(List<Group> groups, boolean hasEndpoint, boolean areEarly) {
        List<Group> possible = new ArrayList<>();
        Map<String, List<Group>> uses = new HashMap<>();
        for (Group group : groups) {
            List<OutputMap> cases = group.cases();
            if (!cases.isEmpty()) {
                possible.add(cases.getFirst().isEmpty() ? group.decided() : group);
                group.edits().stream()
                        .map(HeaderEdit::name)
                        .distinct()
                        .forEach(name -> uses.computeIfAbsent(name, _ -> new ArrayList<>())
                                .add(possible.getLast()));
            }
        }
        List<Group> defaults = deferred.stream().filter(Group::isDefault).toList();
        Set<String> overridden = new HashSet<>();
        List<Group> result = new ArrayList<>();
        for (Group group : possible.reversed()) {
            // An early value replaces other early values, but not the endpoint's.
            boolean needsDecision = (!group.isDefault() && defaults.stream().anyMatch(group::overlaps))
                    || (areEarly
                            && group.edits().stream()
                                    .anyMatch(edit -> hasEndpoint
                                            ? group.competesWith(uses.getOrDefault(edit.name(), List.of()))
                                            : overridden.contains(edit.name())));
            PendingMatcher guard = group.guard();
            if (guard != null && !needsDecision) {
                result.add(group);
            } else if (guard == null || guard.matches()) {
                result.add(group.decided());
                group.edits().forEach(edit -> overridden.add(edit.name()));
            }
        }
        return result.reversed();
    }

    /** Returns the headers that the edits leave if there were none before, as additions. */
    private static List<HeaderEdit> asAdditions(List<HeaderEdit> edits) {
        List<HeaderEdit> additions = new ArrayList<>();
        for (HeaderEdit edit : edits) {
            if (edit.discards()) {
                additions.removeIf(earlier -> edit.covers(earlier.name()));
            }
            if (edit.hasValue()) {
                // A response has only one media type.
                additions.add(
                        edit.name().equals("content-type")
                                ? HeaderEdit.set(edit.name(), edit.value())
                                : HeaderEdit.add(edit.name(), edit.value()));
            }
        }
        return additions;
    }
}
