package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.AllOf;
import io.headgate.importer.haproxy.AclCondition.AnyOf;
import io.headgate.importer.haproxy.AclCondition.Negation;
import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.haproxy.AclCondition.ValueTest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The conditions that are known to hold or to fail on one path through a frontend's rules. Confined to one import. */
final class BranchFacts {
    private final List<AclCondition> guard = new ArrayList<>();
    private final Set<AclCondition> holding = new LinkedHashSet<>();
    private final Set<AclCondition> failing = new HashSet<>();

    /** Has the other failing conditions. There is one for each earlier route, so they are too many to copy. */
    private @Nullable BranchFacts parent;

    /** Returns the facts of a new branch, which must be finished before this one learns more. */
    BranchFacts fork() {
        var fork = new BranchFacts();
        fork.guard.addAll(guard);
        fork.holding.addAll(holding);
        fork.parent = this;
        return fork;
    }

    /** Returns the conditions that this branch's route must test. Earlier routes ensure the other facts. */
    List<AclCondition> guard() {
        return List.copyOf(guard);
    }

    /** Narrows the branch to the requests that meet a condition. */
    void require(AclCondition condition) {
        guard.addAll(condition.conjuncts());
        learn(condition);
    }

    /** Records that earlier routes take all requests that meet a condition. */
    void exclude(AclCondition condition) {
        learn(condition.negate());
    }

    private void learn(AclCondition condition) {
        for (AclCondition part : condition.conjuncts()) {
            if (part instanceof Negation(var negated)) {
                failing.addAll(negated.alternatives());
            } else {
                holding.add(part);
            }
        }
    }

    /** Returns a condition that is equivalent on this branch, without the parts that the facts decide. */
    AclCondition simplify(AclCondition condition) {
        AclCondition simple = switch (condition) {
            case ValueTest test -> decide(test);
            case Undecidable _, AclCondition.RateExceeded _ -> condition;
            case Negation(var negated) -> simplify(negated).negate();
            case AllOf(var parts) ->
                AclCondition.allOf(parts.stream().map(this::simplify).toList());
            case AnyOf(var parts) ->
                AclCondition.anyOf(parts.stream().map(this::simplify).toList());
        };
        return holding.contains(simple) ? AclCondition.always() : fails(simple) ? AclCondition.never() : simple;
    }

    private boolean fails(AclCondition condition) {
        return failing.contains(condition) || (parent != null && parent.fails(condition));
    }

    private AclCondition decide(ValueTest test) {
        for (AclCondition fact : holding) {
            if (fact instanceof ValueTest known
                    && known.readsSameAs(test)
                    && test.subject().isSingleText()) {
                if (known.patterns().stream()
                        .allMatch(one -> test.patterns().stream().anyMatch(one::implies))) {
                    return AclCondition.always();
                }
                if (known.patterns().stream()
                        .allMatch(one -> test.patterns().stream().allMatch(one::excludes))) {
                    return AclCondition.never();
                }
            }
        }
        return test;
    }
}
