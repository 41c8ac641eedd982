package io.headgate.importer.haproxy;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of a rule's action.
 *
 * @param requires a condition that the action adds to the rule's own, such as the pattern of {@code replace-path}
 * @param action applies to the requests that meet the conditions
 * @param fallback applies to the requests for which the conditions are undecidable, and receives the reason; null if
 *     the rule can be skipped for them
 * @param onlyEditsHeaders whether the action can keep its condition, in place of getting a route of its own
 */
record RuleEffect(
        AclCondition requires,
        Consumer<RequestBranch> action,
        @Nullable BiConsumer<RequestBranch, String> fallback,
        boolean onlyEditsHeaders) {
    RuleEffect(
            AclCondition requires,
            Consumer<RequestBranch> action,
            @Nullable BiConsumer<RequestBranch, String> fallback) {
        this(requires, action, fallback, /* onlyEditsHeaders= */ false);
    }

    /** Returns this effect, for an action that can become an entry of {@code headers.rules}. */
    RuleEffect asHeaderEdit() {
        return new RuleEffect(requires, action, fallback, /* onlyEditsHeaders= */ true);
    }

    /** Returns the effect of an action that does not restrict access. */
    static RuleEffect harmless(Consumer<RequestBranch> action) {
        return new RuleEffect(AclCondition.always(), action, /* fallback= */ null);
    }

    /** Returns the effect of an action that may keep requests from a backend. */
    static RuleEffect restricting(ProxyRule rule, Consumer<RequestBranch> action) {
        return new RuleEffect(
                AclCondition.always(),
                action,
                (branch, reason) -> branch.deny(rule.line().entry(), reason));
    }
}
