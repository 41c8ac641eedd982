package io.headgate.proxy.template;

import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.filter.ResponseReplacement;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a route's rules, replacements and late values to the response's headers. Whatever depends on the request
 * alone is done when it arrives, so that a failure still gets 400; for the rest, its variables are saved. The user is
 * read with the response: this filter runs before authentication, so that rejections get the headers too. Immutable.
 */
public final class ResponseRulesFilter implements HttpFilter {
    private static final LocalResponse FAILURE = LocalResponse.error(500, "bad-variable");

    private record Rule(HeaderRule rule, List<Step> steps) {}

    private record Step(HeaderRule.Step step, boolean usesUser, boolean usesResponse) {
        static Step of(HeaderRule.Step step) {
            List<Template> values = step.edits().values();
            return new Step(
                    step,
                    values.stream().anyMatch(Template::usesUser),
                    values.stream().anyMatch(Template::usesResponse));
        }
    }

    /**
     * A step of a rule that may apply to one request's response.
     *
     * @param condition the part that the request has not decided
     * @param anonymous the edits for a request without a user; null if they depend on the response
     */
    private record Pending(
            RuleCondition condition, Step step, @Nullable HeaderEdits anonymous) {}

    private record Expanded(HeaderEdits edits, List<HeaderReplacement> replacements) {}

    private final List<Rule> rules;
    private final VariableSaver saver;

    public ResponseRulesFilter(List<HeaderRule> rules) {
        this.rules = rules.stream()
                .map(rule -> new Rule(rule, rule.steps().stream().map(Step::of).toList()))
                .toList();
        List<Template> late = new ArrayList<>();
        for (Rule rule : this.rules) {
            rule.rule.condition().lateTemplates().forEach(late::add);
            for (Step step : rule.steps) {
                if (step.usesUser || step.usesResponse) {
                    late.addAll(step.step.edits().values());
                }
                step.step.replacements().forEach(replacement -> late.add(replacement.with()));
            }
        }
        saver = new VariableSaver(late);
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        var context = new FilteredContext(request);
        List<Pending> pending = new ArrayList<>();
        for (Rule rule : rules) {
            RuleCondition remaining = rule.rule.decide(context);
            if (remaining instanceof RuleCondition.Undecidable(var rejection)) {
                return rejection;
            }
            for (Step step : remaining == RuleCondition.Known.FALSE ? List.<Step>of() : rule.steps) {
                HeaderEdits edits = step.usesResponse ? null : step.step.edits().expand(context.values());
                if (edits == null && !step.usesResponse) {
                    return Template.BAD_VARIABLE;
                }
                pending.add(new Pending(remaining, step, edits));
            }
        }
        return pending.isEmpty()
                ? FilterResult.CONTINUE
                : new FilterResult.Continue(new Listener(pending, saver.save(request), request.eventualUser()));
    }

    private record Listener(List<Pending> pending, SavedVariables saved, Supplier<@Nullable AuthenticatedUser> user)
            implements ExchangeListener {
        @Override
        public void onResponse(ResponseContext response) {
            // The variables are read before the first edit, which could remove a header of a local response.
            Expansion values = saved.with(LateValues.of(response, user.get()));
            boolean hasFailed = false;
            List<Expanded> applying = new ArrayList<>(pending.size());
            for (Pending each : pending) {
                RuleCondition outcome = each.step.step.needsSuccess() && !ResponseTemplateFilter.isSuccess(response)
                        ? RuleCondition.Known.FALSE
                        : each.condition.reduce(
                                part -> part instanceof RuleCondition.OnResponse late ? late.decide(values) : part);
                HeaderEdits edits = outcome == RuleCondition.Known.TRUE ? edits(each, values) : null;
                if (edits != null) {
                    applying.add(new Expanded(edits, each.step.step.replacements()));
                }
                hasFailed |= edits == null && outcome != RuleCondition.Known.FALSE;
            }
            for (Expanded each : applying) {
                hasFailed |= !apply(each, response, values);
            }
            if (hasFailed) {
                // The response must not reach the client without a header that may protect it.
                response.replace(
                        new ResponseReplacement.ErrorPage(FAILURE.status(), FAILURE.contentType(), FAILURE.body()));
            }
        }

        private static @Nullable HeaderEdits edits(Pending pending, Expansion values) {
            Step step = pending.step;
            HeaderEdits edits =
                    step.usesUser || step.usesResponse ? step.step.edits().expand(values) : null;
            // It is too late to reject a request whose claims make a value too long.
            return edits == null ? pending.anonymous : edits;
        }

        /** Returns false after removing a header in which a replacement has failed. */
        private static boolean apply(Expanded expanded, ResponseContext response, Expansion values) {
            response.editHeaders(expanded.edits);
            boolean isComplete = true;
            for (HeaderReplacement replacement : expanded.replacements) {
                HeaderEdits edits = replacement.apply(lines(response, replacement.name()), values);
                response.editHeaders(edits == null ? HeaderEdits.replacing(replacement.name(), List.of()) : edits);
                isComplete &= edits != null;
            }
            return isComplete;
        }

        private static List<String> lines(ResponseContext response, String name) {
            String type = name.equals("content-type") ? response.contentType() : null;
            return type == null ? response.headers(name) : List.of(type);
        }
    }
}
