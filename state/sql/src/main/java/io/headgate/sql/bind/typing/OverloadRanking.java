package io.headgate.sql.bind.typing;

import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;

/** Narrows the overloads of a function or operator to the best ones for arguments that match none exactly. */
final class OverloadRanking {
    private final CastRules rules;
    private final List<DataType> arguments;

    OverloadRanking(CastRules rules, List<DataType> arguments) {
        this.rules = rules;
        this.arguments = arguments;
    }

    /** Returns no overload if none accepts the arguments, and several if the call is ambiguous. */
    List<Overload> best(List<Overload> overloads) {
        List<Overload> remaining =
                overloads.stream().filter(each -> accepts(each, arguments)).toList();
        remaining = withMost(remaining, DataType::isSame);
        remaining = withMost(
                remaining,
                (parameter, argument) -> parameter.isSame(argument)
                        || (parameter.definition().isPreferred() && parameter.category() == argument.category()));
        if (remaining.size() > 1) {
            remaining = byCategoriesOfUnknowns(remaining);
        }
        return remaining.size() > 1 ? assumingOneType(remaining) : remaining;
    }

    private boolean accepts(Overload overload, List<DataType> types) {
        boolean isPolymorphic = false;
        for (int i = 0; i < types.size(); i++) {
            DataType parameter = overload.parameters().get(i);
            if (PolymorphicTypes.isPolymorphic(parameter)) {
                isPolymorphic = true;
            } else if (!rules.isImplicit(types.get(i), parameter)) {
                return false;
            }
        }
        return !isPolymorphic
                || PolymorphicTypes.match(overload.parameters(), types, rules).isPresent();
    }

    /** Keeps the overloads with the most parameters that pass a test against a typed argument. */
    private List<Overload> withMost(List<Overload> overloads, BiPredicate<DataType, DataType> test) {
        var best = new ArrayList<Overload>();
        int bestScore = 0;
        for (Overload overload : overloads) {
            int score = 0;
            for (int i = 0; i < arguments.size(); i++) {
                if (arguments.get(i) != Types.UNKNOWN
                        && test.test(overload.parameters().get(i), arguments.get(i))) {
                    score++;
                }
            }
            if (score > bestScore) {
                best.clear();
                bestScore = score;
            }
            if (score == bestScore) {
                best.add(overload);
            }
        }
        return best;
    }

    /** An untyped argument is a string if any overload takes one there, else of the category that all agree on. */
    private List<Overload> byCategoriesOfUnknowns(List<Overload> overloads) {
        var kept = new ArrayList<>(overloads);
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i) != Types.UNKNOWN) {
                continue;
            }
            int index = i;
            List<DataType> offered =
                    overloads.stream().map(each -> each.parameters().get(index)).toList();
            boolean offersString = offered.stream().anyMatch(type -> type.category() == CastRules.STRING_CATEGORY);
            char category = offersString
                    ? CastRules.STRING_CATEGORY
                    : offered.getFirst().category();
            if (!offersString && offered.stream().anyMatch(type -> type.category() != category)) {
                return overloads;
            }
            boolean offersPreferred = offered.stream()
                    .anyMatch(type ->
                            type.category() == category && type.definition().isPreferred());
            kept.removeIf(each -> {
                DataType type = each.parameters().get(index);
                return type.category() != category
                        || (offersPreferred && !type.definition().isPreferred());
            });
        }
        return kept.isEmpty() ? overloads : kept;
    }

    /** If all typed arguments have one type, the untyped ones are tried as that type too. */
    private List<Overload> assumingOneType(List<Overload> overloads) {
        List<DataType> known =
                arguments.stream().filter(type -> type != Types.UNKNOWN).toList();
        if (known.isEmpty() || !known.stream().allMatch(known.getFirst()::isSame)) {
            return overloads;
        }
        List<DataType> assumed = Collections.nCopies(arguments.size(), known.getFirst());
        List<Overload> accepting =
                overloads.stream().filter(each -> accepts(each, assumed)).toList();
        return accepting.size() == 1 ? accepting : overloads;
    }
}
