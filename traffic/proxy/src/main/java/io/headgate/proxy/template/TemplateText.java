package io.headgate.proxy.template;

import io.headgate.http.MatchContext;
import io.headgate.http.TextMatch;
import io.headgate.proxy.filter.RequestDetails;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The text that a condition tests: a template, expanded without escaping. The context of the lookup must implement
 * {@link RequestDetails}, or be a {@link FilteredContext}.
 *
 * @param template has no variable that {@link Variable#needsRoute needs a route} or a response
 */
public record TemplateText(Template template) implements TextMatch.Source {
    @Override
    public @Nullable List<String> texts(MatchContext context) {
        Expansion values = context.shared(
                Expansion.class,
                () -> new Expansion(VariableValues.withoutRoute(FilteredContext.requestOf(context), () -> "")::value));
        String text = template.expandUnescaped(values);
        return text == null ? null : List.of(text);
    }
}
