package io.headgate.configuration.template;

import io.headgate.configuration.match.RuleConditions;
import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.ActionConfig.Forwarding;
import io.headgate.configuration.model.HeaderEditsConfig;
import io.headgate.configuration.model.HeaderEditsConfig.Field;
import io.headgate.configuration.model.HeadersConfig;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.PathRewriteConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.template.BodyTemplateFilter;
import io.headgate.proxy.template.BodyTemplateFilter.Escaping;
import io.headgate.proxy.template.HeaderRule;
import io.headgate.proxy.template.HeaderRule.Step;
import io.headgate.proxy.template.HeaderTemplates;
import io.headgate.proxy.template.RequestRulesFilter;
import io.headgate.proxy.template.RequestTemplateFilter;
import io.headgate.proxy.template.ResponseRulesFilter;
import io.headgate.proxy.template.ResponseTemplateFilter;
import io.headgate.proxy.template.RuleCondition;
import io.headgate.proxy.template.Template;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the filters for the templates in a route's headers and rewrite. Literal values need none. Stateless. */
public final class TemplateFilters {
    private TemplateFilters() {}

    /** Returns the filter for request headers and the rewrite, or null if they are the same for every request. */
    public static @Nullable HttpFilter request(RouteConfig route) {
        // Of the actions without a pool, only publish passes request headers on.
        if (route.action().forwarding() == null
                && !(route.action() instanceof ActionConfig.ByFilter(var key) && key.equals("publish"))) {
            return null;
        }
        HeadersConfig headers = route.headers();
        List<HeaderRule> rules = new ArrayList<>(0);
        if (!headers.request().replace().isEmpty()) {
            var replacing =
                    new Step(compile(HeaderEditsConfig.NONE), headers.request().replace(), /* needsSuccess= */ false);
            rules.add(new HeaderRule(RuleCondition.Known.TRUE, List.of(replacing)));
        }
        for (HeadersConfig.Rule rule : headers.rules()) {
            addRule(rule.match(), rule.edits().request(), HeaderEditsConfig.NONE, rules);
        }
        RequestTemplateFilter unconditional = unconditional(route);
        return rules.isEmpty() ? unconditional : new RequestRulesFilter(unconditional, rules);
    }

    private static @Nullable RequestTemplateFilter unconditional(RouteConfig route) {
        Forwarding forwarding = route.action().forwarding();
        HeaderEditsConfig headers = route.headers().request().variable();
        if (forwarding == null) {
            return headers.isEmpty()
                    ? null
                    : new RequestTemplateFilter(
                            compile(headers), /* path= */ null, /* query= */ null, /* host= */ null);
        }
        Template path = forwarding.path() instanceof PathRewriteConfig.Whole(var whole) ? variable(whole) : null;
        Template query = variable(forwarding.query());
        Template host = variable(forwarding.host());
        if (headers.isEmpty() && path == null && query == null && host == null) {
            return null;
        }
        return new RequestTemplateFilter(headers.isEmpty() ? null : compile(headers), path, query, host);
    }

    /** Returns the filter for response headers, or null if they depend on neither the request nor the response. */
    public static @Nullable HttpFilter response(RouteConfig route) {
        HeadersConfig headers = route.headers();
        HeaderEditsConfig always = headers.response().variable();
        HeaderEditsConfig onSuccess = headers.success();
        List<HeaderRule> rules = new ArrayList<>(0);
        for (HeadersConfig.Rule rule : headers.rules()) {
            addRule(rule.match(), rule.edits().response(), rule.edits().success(), rules);
        }
        if (rules.isEmpty() && !needsResponse(headers.response()) && !needsResponse(onSuccess)) {
            return always.isEmpty() && onSuccess.isEmpty()
                    ? null
                    : new ResponseTemplateFilter(compile(always), compile(onSuccess));
        }
        var variable = new HeaderEditsConfig(
                always.set(),
                always.add(),
                List.of(),
                List.of(),
                headers.response().replace());
        List<HeaderRule> all = new ArrayList<>();
        addRule(MatchConfig.EVERY_REQUEST, variable, onSuccess, all);
        all.addAll(rules);
        return new ResponseRulesFilter(all);
    }

    private static boolean needsResponse(HeaderEditsConfig edits) {
        return !edits.isEmpty()
                && (!edits.replace().isEmpty()
                        || edits.fields()
                                .map(Field::value)
                                .anyMatch(value -> value.usesUser() || value.usesResponse()));
    }

    private static void addRule(
            MatchConfig match, HeaderEditsConfig always, HeaderEditsConfig onSuccess, List<HeaderRule> rules) {
        List<Step> steps = new ArrayList<>(2);
        if (!always.isEmpty()) {
            steps.add(new Step(compile(always), always.replace(), /* needsSuccess= */ false));
        }
        if (!onSuccess.isEmpty()) {
            steps.add(new Step(compile(onSuccess), onSuccess.replace(), /* needsSuccess= */ true));
        }
        if (!steps.isEmpty()) {
            rules.add(new HeaderRule(RuleConditions.compile(match), steps));
        }
    }

    /** Returns the last filter of a route that responds, or null if its body has no variables. */
    public static @Nullable HttpFilter body(RouteConfig route) {
        if (!(route.action() instanceof ActionConfig.Respond respond) || respond.template() == null) {
            return null;
        }
        // The edits of the route may change the type that the client gets.
        HeadersConfig headers = route.headers();
        Set<Escaping> needed = Stream.concat(
                        Stream.of(headers), headers.rules().stream().map(HeadersConfig.Rule::edits))
                .flatMap(edits ->
                        Stream.concat(edits.response().fields(), edits.success().fields()))
                .filter(field -> field.name().equals("content-type"))
                .map(field -> field.value().constant() == null
                        ? Escaping.MARKUP
                        : Escaping.of(field.value().text()))
                .collect(Collectors.toCollection(HashSet::new));
        needed.add(Escaping.of(respond.contentType()));
        return new BodyTemplateFilter(
                respond.status(), respond.contentType(), respond.template(), Collections.max(needed));
    }

    /** Returns {@code value} if it has variables, and otherwise null. */
    public static @Nullable Template variable(@Nullable Template value) {
        return value == null || value.constant() != null ? null : value;
    }

    public static HeaderTemplates compile(HeaderEditsConfig edits) {
        return new HeaderTemplates(entries(edits.set()), entries(edits.add()), edits.remove(), edits.removePrefixes());
    }

    private static List<Map.Entry<String, Template>> entries(List<HeaderEditsConfig.Field> fields) {
        return fields.stream()
                .map(field -> Map.entry(field.name(), field.value()))
                .toList();
    }
}
