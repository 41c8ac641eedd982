package io.headgate.proxy.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeaderNameAliases;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.HeaderEdits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies a route's rules and replacements to the request's headers.
 *
 * @param unconditional runs first; null if the route has no other templates
 * @param rules their conditions do not depend on the response
 */
public record RequestRulesFilter(@Nullable RequestTemplateFilter unconditional, List<HeaderRule> rules)
        implements HttpFilter {

    @Override
    public FilterResult onRequest(FilterContext request) {
        var context = new FilteredContext(request);
        if (unconditional != null && !unconditional.apply(request, context.values())) {
            return Template.BAD_VARIABLE;
        }
        for (HeaderRule rule : rules) {
            RuleCondition outcome = rule.decide(context);
            if (outcome instanceof RuleCondition.Undecidable(var rejection)) {
                return rejection;
            }
            for (int i = 0;
                    outcome == RuleCondition.Known.TRUE && i < rule.steps().size();
                    i++) {
                if (!apply(rule.steps().get(i), request, context.values())) {
                    return Template.BAD_VARIABLE;
                }
            }
        }
        return FilterResult.CONTINUE;
    }

    /** Returns false if a value is unsafe. */
    private static boolean apply(HeaderRule.Step step, FilterContext request, Expansion values) {
        HeaderEdits edits = step.edits().expand(values);
        if (edits == null) {
            return false;
        }
        request.editHeaders(edits);
        for (HeaderReplacement replacement : step.replacements()) {
            HeaderEdits replaced = replacement.apply(forwardedLines(request, replacement.name()), values);
            if (replaced == null) {
                return false;
            }
            request.editHeaders(replaced);
        }
        return true;
    }

    /** Returns only what the endpoint would get, because a replacement must not bring back what Headgate removes. */
    private static List<String> forwardedLines(FilterContext request, String name) {
        RequestHead head = request.head();
        HeaderEdits edits = request.headerEdits();
        byte[] wanted = name.getBytes(ISO_8859_1);
        byte[] in = head.bytes();
        List<String> lines = new ArrayList<>(1);
        for (int i = 0; i < head.headerCount(); i++) {
            int from = head.nameStart(i);
            int to = head.nameEnd(i);
            if (HeaderEdits.equalsIgnoreCase(wanted, in, from, to)
                    && !head.hopByHop(i)
                    && !edits.drops(in, from, to)
                    && !HeaderNameAliases.isForged(
                            in, from, to, request.origin().isPeerTrusted())) {
                String line = new String(in, head.valueStart(i), head.valueEnd(i) - head.valueStart(i), ISO_8859_1);
                lines.add(name.equals("cookie") && edits.dropsCookies() ? forwardedCookies(line, edits) : line);
            }
        }
        edits.headers().stream().filter(line -> line.name().equals(name)).forEach(line -> lines.add(line.value()));
        return lines;
    }

    private static String forwardedCookies(String line, HeaderEdits edits) {
        return Arrays.stream(line.split(";", -1))
                .map(String::trim)
                .filter(cookie -> !edits.dropsCookie(cookie.getBytes(ISO_8859_1), 0, cookie.length()))
                .collect(Collectors.joining("; "));
    }
}
