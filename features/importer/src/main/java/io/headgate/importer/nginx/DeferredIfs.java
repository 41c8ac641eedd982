package io.headgate.importer.nginx;

import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.RequestCondition.AllOf;
import io.headgate.importer.match.RequestCondition.FieldIs;
import io.headgate.importer.match.RequestCondition.MethodIn;
import io.headgate.importer.match.RequestCondition.Unless;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@code if} blocks of a location that have only settings, and whose conditions have yet to be tested. In nginx the
 * settings of the last one that holds replace those of the others. Testing them backwards at the end of the script
 * therefore takes one branch for each, and not one for each combination. If they only add headers, they become {@code
 * headers.rules} and take none. Immutable.
 *
 * @param before the request as it was at the {@code if}
 */
record DeferredIfs(@Nullable DeferredIfs earlier, NginxDirective test, SymbolicRequest before, int count) {
    /** A rule has to exclude the earlier ones that may match as well, which is readable only for a few. */
    private static final int MAX_RULES = 6;

    /** The block whose {@code add_header} directives apply to the requests of a {@code match}. */
    record HeaderCase(OutputMap match, NginxScope scope) {}

    /** How far {@link #last} has come. */
    private record Progress(DeferredIfs next, SymbolicRequest.@Nullable Denial denial) {}

    DeferredIfs(@Nullable DeferredIfs earlier, NginxDirective test, SymbolicRequest before) {
        this(earlier, test, before, earlier == null ? 1 : earlier.count + 1);
    }

    /**
     * Returns the last {@code if} that holds.
     *
     * @param onFailure gets each one that cannot be tested, with the advice
     */
    Optional<NginxDirective> last(SymbolicRequest request, BiConsumer<NginxDirective, String> onFailure) {
        Object start = Arrays.asList(this, request.denial);
        Progress saved = request.branches.resume(start, Progress.class).orElse(new Progress(this, request.denial));
        request.denial = saved.denial();
        for (DeferredIfs each = saved.next(); each != null; each = each.earlier) {
            request.branches.save(start, new Progress(each, request.denial));
            SymbolicRequest then = each.before.copy(request.branches);
            then.denial = null;
            try {
                boolean holds = new IfConditions(then, each.test).holds();
                request.denial = then.denial == null ? request.denial : then.denial;
                if (holds) {
                    return Optional.of(each.test);
                }
            } catch (UntranslatableException e) {
                onFailure.accept(each.test, e.advice());
            }
        }
        return Optional.empty();
    }

    /** Returns cases that exclude one another and cover every request, or none if the blocks need routes. */
    List<HeaderCase> headerCases(SymbolicRequest request) {
        if (count > MAX_RULES) {
            return List.of();
        }
        List<NginxDirective> tests = new ArrayList<>();
        for (DeferredIfs each = this; each != null; each = each.earlier) {
            tests.add(each.test);
        }
        NginxScope location = request.location();
        boolean onlyAddHeaders = tests.stream()
                .flatMap(each -> each.children().stream())
                .allMatch(child -> child.name().equals("set")
                        || (child.name().equals("add_header") && !child.arg(1).matches("(?s).*\\$\\{?[1-9].*")));
        if (!onlyAddHeaders
                || request.ifMissing != null
                || !request.scope.block().equals(location.block())
                || !location.own("try_files").isEmpty()) {
            return List.of();
        }
        List<String> failures = new ArrayList<>();
        List<ConditionalRoute> outcomes = request.branches.explore(List.of(), run -> {
            SymbolicRequest copy = request.copy(run);
            int position = last(copy, (_, advice) -> failures.add(advice))
                    .map(tests::indexOf)
                    .orElse(-1);
            if (!Objects.equals(copy.denial, request.denial)) {
                failures.add("denied");
            }
            return List.of(new ConditionalRoute(List.of(), null, OutputMap.of("if", position)));
        });
        if (!failures.isEmpty()
                || outcomes.size() > 2 * MAX_RULES
                || !outcomes.stream()
                        .flatMap(each -> each.conditions().stream())
                        .allMatch(RequestCondition::isAboutHead)) {
            return List.of();
        }
        List<HeaderCase> cases = new ArrayList<>();
        for (int i = 0; i < outcomes.size(); i++) {
            List<RequestCondition> own = outcomes.get(i).conditions();
            List<RequestCondition> conditions = new ArrayList<>(own);
            outcomes.subList(0, i).stream()
                    .filter(other -> !exclude(other.conditions(), own))
                    .forEach(other -> conditions.add(new Unless(new AllOf(other.conditions()))));
            int position = ((Long) Objects.requireNonNull(outcomes.get(i).body().get("if"))).intValue();
            cases.add(new HeaderCase(
                    new ConditionalRoute(conditions, null, new OutputMap()).match(),
                    position < 0 ? location : location.enter(tests.get(position))));
        }
        return Collections.unmodifiableList(cases);
    }

    private static boolean exclude(List<RequestCondition> these, List<RequestCondition> those) {
        return these.stream().anyMatch(one -> those.stream().anyMatch(other -> exclude(one, other)));
    }

    private static boolean exclude(RequestCondition one, RequestCondition other) {
        if (one instanceof MethodIn(var these) && other instanceof MethodIn(var those)) {
            return Collections.disjoint(these, those);
        }
        return one instanceof FieldIs first
                && other instanceof FieldIs second
                && !first.isRegex()
                && !second.isRegex()
                && first.name().equals(second.name())
                && !first.equals(second);
    }

    // Compared by identity, because a long chain would overflow the stack.
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
