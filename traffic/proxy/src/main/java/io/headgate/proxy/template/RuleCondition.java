package io.headgate.proxy.template;

import io.headgate.http.MatchContext;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import io.headgate.http.RouteTable;
import io.headgate.http.TextRegex;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.message.LocalResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The condition of a {@link HeaderRule}. It is decided in two steps: the parts on the request when that arrives, and
 * what then remains when the response does. Immutable.
 */
public sealed interface RuleCondition {
    /** The outcome of a condition that is decided. */
    enum Known implements RuleCondition {
        TRUE,
        FALSE
    }

    /** The outcome of a condition that cannot be decided, with the response to its request. */
    record Undecidable(FilterResult rejection) implements RuleCondition {
        private static final Undecidable AMBIGUOUS = rejecting("ambiguous-path");
        private static final Undecidable GAVE_UP = rejecting("regex-gave-up");

        private static Undecidable rejecting(String reason) {
            return new Undecidable(new FilterResult.Respond(LocalResponse.error(400, reason)));
        }
    }

    /** Holds if the table has a route for the request, which gives it a route's guards against ambiguous paths. */
    record OnRequest(RouteTable<?> table) implements RuleCondition {
        RuleCondition decide(FilteredContext context) {
            return decide(context.request().head(), context.request().path(), context);
        }

        private RuleCondition decide(RequestHead head, RequestPath ownPath, MatchContext context) {
            // A lookup records its outcome in the path, and the request's own has to keep that of its route.
            var path = new RequestPath();
            path.copyFrom(ownPath);
            if (table.find(head, path, context) != null) {
                return Known.TRUE;
            }
            return path.isUndecided() ? Undecidable.GAVE_UP : path.isAmbiguous() ? Undecidable.AMBIGUOUS : Known.FALSE;
        }
    }

    /** Holds if the whole text of a template with response variables matches. */
    record OnResponse(Template template, TextRegex regex) implements RuleCondition {
        RuleCondition decide(Expansion values) {
            String text = template.expandUnescaped(values);
            Boolean matches = text == null ? null : regex.matches(text);
            return matches == null ? Undecidable.GAVE_UP : matches ? Known.TRUE : Known.FALSE;
        }
    }

    record All(List<RuleCondition> parts) implements RuleCondition {}

    record Not(RuleCondition part) implements RuleCondition {}

    /** Returns false if the request alone rules the condition out, and true if it holds or cannot be decided. */
    default boolean mayHold(FilterContext request) {
        return mayHold(request.head(), request.path(), new FilteredContext(request));
    }

    /** Like {@link #mayHold(FilterContext)}, for a request that is only matched against routes. */
    default boolean mayHold(RequestHead head, RequestPath path, MatchContext context) {
        return reduce(part -> part instanceof OnRequest known ? known.decide(head, path, context) : part)
                != Known.FALSE;
    }

    /** Returns the condition that remains when {@code decide} has replaced those on the request or the response. */
    default RuleCondition reduce(UnaryOperator<RuleCondition> decide) {
        return switch (this) {
            case Known _, Undecidable _ -> this;
            case OnRequest _, OnResponse _ -> decide.apply(this);
            case All(var parts) -> reduceAll(parts, decide);
            case Not(var part) ->
                switch (part.reduce(decide)) {
                    case Known known -> known == Known.TRUE ? Known.FALSE : Known.TRUE;
                    case Undecidable undecidable -> undecidable;
                    case RuleCondition remaining -> new Not(remaining);
                };
        };
    }

    private static RuleCondition reduceAll(List<RuleCondition> parts, UnaryOperator<RuleCondition> decide) {
        List<RuleCondition> remaining = new ArrayList<>(parts.size());
        for (RuleCondition part : parts) {
            RuleCondition reduced = part.reduce(decide);
            if (reduced == Known.FALSE || reduced instanceof Undecidable) {
                return reduced;
            }
            if (reduced != Known.TRUE) {
                remaining.add(reduced);
            }
        }
        return remaining.isEmpty() ? Known.TRUE : new All(remaining);
    }

    /** Returns the templates that are expanded with the response. */
    default Stream<Template> lateTemplates() {
        return switch (this) {
            case Known _, Undecidable _, OnRequest _ -> Stream.empty();
            case OnResponse(var template, var _) -> Stream.of(template);
            case All(var parts) -> parts.stream().flatMap(RuleCondition::lateTemplates);
            case Not(var part) -> part.lateTemplates();
        };
    }
}
