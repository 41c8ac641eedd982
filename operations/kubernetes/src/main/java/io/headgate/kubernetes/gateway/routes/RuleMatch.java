package io.headgate.kubernetes.gateway.routes;

import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.MatchConfig.FieldMatch;
import io.headgate.configuration.model.MatchConfig.PathMatch;
import io.headgate.configuration.model.MatchConfig.ValueMatch;
import io.headgate.kubernetes.gateway.routes.RoutePrecedence.PathKind;
import io.headgate.kubernetes.gateway.routes.RoutePrecedence.Specificity;
import io.headgate.kubernetes.values.ObjectValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/** One item of a rule's {@code matches}. */
record RuleMatch(MatchConfig config, Specificity specificity) {
    private static final String EXACT = "Exact";
    private static final String REGEX = "RegularExpression";
    private static final String VALUE_TYPES = EXACT + " or " + REGEX;
    private static final String ANY_SEGMENT = "[^/]+";
    private static final Pattern GRPC_NAME = Pattern.compile("[A-Za-z0-9_.]{0,1024}");

    /** Keeps a GRPCRoute from taking the other requests of a hostname that it shares with HTTPRoutes. */
    private static final FieldMatch IS_GRPC =
            new FieldMatch("content-type", new ValueMatch.Regex("application/grpc.*"));

    /** Reads an {@code HTTPRouteMatch}. An absent one matches every request. */
    static RuleMatch http(SpecField match) {
        PathMatch path = path(match.field("path"));
        String method = match.field("method").asOptional(ObjectValues::method);
        List<FieldMatch> headers = headers(match);
        List<FieldMatch> query = fields(match.field("queryParams"), ObjectValues::queryName, (_, value) -> value);
        PathKind kind = switch (path) {
            case PathMatch.Exact _ -> PathKind.EXACT;
            case PathMatch.Regex _ -> PathKind.REGEX;
            case PathMatch.Prefix _, PathMatch.StartsWith _ -> PathKind.PREFIX;
        };
        Set<String> methods = method == null ? Set.of() : Set.of(method);
        return new RuleMatch(
                new MatchConfig(path, methods, headers, query),
                new Specificity(kind, length(path), methods.size(), headers.size(), query.size()));
    }

    private static PathMatch path(SpecField path) {
        SpecField type = path.field("type");
        String field = path.field("value").path();
        String value = path.field("value").textOr("/");
        return switch (type.textOr("PathPrefix")) {
            case EXACT -> new PathMatch.Exact(ObjectValues.path(field, value));
            case "PathPrefix" -> new PathMatch.Prefix(ObjectValues.path(field, value));
            case REGEX -> new PathMatch.Regex(ObjectValues.regex(field, value));
            default -> throw type.invalid("Exact, PathPrefix or RegularExpression");
        };
    }

    private static int length(PathMatch match) {
        return switch (match) {
            case PathMatch.Exact(var path) -> path.length();
            case PathMatch.Prefix(var path) -> path.length();
            case PathMatch.StartsWith(var path) -> path.length();
            case PathMatch.Regex(var pattern) -> pattern.length();
        };
    }

    /** Reads a {@code GRPCRouteMatch}. An absent one matches every call. */
    static RuleMatch grpc(SpecField match) {
        SpecField type = match.field("method").field("type");
        SpecField service = match.field("method").field("service");
        SpecField method = match.field("method").field("method");
        PathMatch path = switch (type.textOr(EXACT)) {
            case EXACT -> grpcPath(grpcName(service), grpcName(method));
            case REGEX ->
                new PathMatch.Regex(ObjectValues.regex(
                        match.field("method").path(), "/" + segmentRegex(service) + "/" + segmentRegex(method)));
            default -> throw type.invalid(VALUE_TYPES);
        };
        List<FieldMatch> headers = new ArrayList<>(headers(match));
        var specificity = new Specificity(
                PathKind.GRPC,
                service.textOr("").length(),
                method.textOr("").length(),
                headers.size(),
                /* queryParameters= */ 0);
        headers.add(IS_GRPC);
        return new RuleMatch(new MatchConfig(path, Set.of(), headers, List.of()), specificity);
    }

    private static String grpcName(SpecField field) {
        String name = field.textOr("");
        if (!GRPC_NAME.matcher(name).matches()) {
            throw field.invalid("letters, digits, underscores and dots");
        }
        return name;
    }

    private static PathMatch grpcPath(String service, String method) {
        if (method.isEmpty()) {
            return new PathMatch.Prefix("/" + service);
        }
        return service.isEmpty()
                ? new PathMatch.Regex("/" + ANY_SEGMENT + "/" + method.replace(".", "\\."))
                : new PathMatch.Exact("/" + service + "/" + method);
    }

    /** Returns an expression for one segment of the path. Anchors at its ends could not match there. */
    private static String segmentRegex(SpecField field) {
        if (field.textOr("").isEmpty()) {
            return ANY_SEGMENT;
        }
        return "(?:" + field.as(ObjectValues::regex).replaceAll("^\\^|(?<!\\\\)\\$$", "") + ")";
    }

    private static List<FieldMatch> headers(SpecField match) {
        return fields(match.field("headers"), ObjectValues::matchedHeaderName, ObjectValues::fieldValue);
    }

    /** Reads conditions on headers or query parameters. Only the first for each name counts. */
    private static List<FieldMatch> fields(
            SpecField list,
            BiFunction<String, String, String> nameCheck,
            BiFunction<String, String, String> valueCheck) {
        Map<String, FieldMatch> byName = new LinkedHashMap<>();
        for (SpecField item : list.items()) {
            byName.computeIfAbsent(
                    item.field("name").as(nameCheck), name -> new FieldMatch(name, value(item, valueCheck)));
        }
        return List.copyOf(byName.values());
    }

    private static ValueMatch value(SpecField item, BiFunction<String, String, String> check) {
        return switch (item.field("type").textOr(EXACT)) {
            case EXACT -> new ValueMatch.Exact(item.field("value").as(check));
            case REGEX -> new ValueMatch.Regex(item.field("value").as(ObjectValues::regex));
            default -> throw item.field("type").invalid(VALUE_TYPES);
        };
    }
}
