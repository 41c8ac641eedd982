package io.headgate.configuration.match;

import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.MatchConfig.PathMatch;
import io.headgate.http.RouteTable;
import io.headgate.http.TextRegex;
import io.headgate.proxy.template.RuleCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compiles the {@code match} of a header rule into its parts on the request and on the response. Stateless. */
public final class RuleConditions {
    private RuleConditions() {}

    public static RuleCondition compile(MatchConfig match) {
        return compile(match, /* isNested= */ false);
    }

    private static RuleCondition compile(MatchConfig match, boolean isNested) {
        if (!match.usesResponse()) {
            return onRequest(match, isNested);
        }
        MatchConfig.TextMatch text = match.text();
        boolean isLate = text != null && text.template().usesResponse();
        var own = new MatchConfig(
                match.paths(),
                match.methods(),
                match.headers(),
                match.query(),
                match.client(),
                isLate ? null : text,
                match.mark(),
                match.clientCertificate(),
                List.of(),
                List.of());
        List<RuleCondition> parts = new ArrayList<>(List.of(onRequest(own, isNested)));
        if (text != null && isLate) {
            parts.add(new RuleCondition.OnResponse(text.template(), new TextRegex(text.regex())));
        }
        match.all().forEach(each -> parts.add(compile(each, /* isNested= */ true)));
        match.not().forEach(each -> parts.add(new RuleCondition.Not(compile(each, /* isNested= */ true))));
        return new RuleCondition.All(parts);
    }

    /** A nested condition stays nested in its table, which then requires all readings of a path to agree on it. */
    private static RuleCondition onRequest(MatchConfig match, boolean isNested) {
        if (match.equals(MatchConfig.EVERY_REQUEST)) {
            return RuleCondition.Known.TRUE;
        }
        List<MatchConfig> routes = isNested
                ? List.of(MatchConfig.ofPaths(List.of(PathMatch.Prefix.ROOT), List.of(match)))
                : match.alternatives();
        return new RuleCondition.OnRequest(RouteTable.inOrder(routes.stream()
                .map(route -> Map.entry(MatchCompiler.compile(route), true))
                .toList()));
    }
}
