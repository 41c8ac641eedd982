package io.headgate.proxy.template;

import java.util.List;

/** Edits of the request's or of the response's headers that apply in order if a condition holds. */
public record HeaderRule(RuleCondition condition, List<Step> steps) {
    /**
     * Edits, followed by replacements.
     *
     * @param needsSuccess whether it applies to 2xx and 3xx responses only
     */
    public record Step(HeaderTemplates edits, List<HeaderReplacement> replacements, boolean needsSuccess) {}

    /** Returns the part of the condition that the request does not decide. */
    RuleCondition decide(FilteredContext request) {
        return condition.reduce(part -> part instanceof RuleCondition.OnRequest known ? known.decide(request) : part);
    }
}
