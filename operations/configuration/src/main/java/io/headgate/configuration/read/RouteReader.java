package io.headgate.configuration.read;

import io.headgate.configuration.filter.FilterTypes;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.configuration.model.Action;
import io.headgate.configuration.model.Action.Forwarding;
import io.headgate.configuration.model.Action.WeightedPool;
import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.MatchConfig.PathMatch;
import io.headgate.configuration.model.PathRewrite;
import io.headgate.configuration.model.Priority;
import io.headgate.configuration.model.PriorityConfig;
import io.headgate.configuration.model.RetryPolicy;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.model.RouteTimeouts;
import io.headgate.configuration.yaml.DurationRange;
import io.headgate.configuration.yaml.Names;
import io.headgate.configuration.yaml.Problem.Kind;
import io.headgate.configuration.yaml.Section;
import io.headgate.configuration.yaml.Source;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.Value;
import io.headgate.configuration.yaml.Value.Named;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the routes of one host, in order. Confined to one reading. */
final class RouteReader {

    private static final List<String> FORWARDING_KEYS =
            List.of("limits", "priority", "rewrite", "timeout", "per-try-timeout", "retries");

    private final String host;
    private final Names pools;
    private final Names limits;
    private final Map<MatchConfig, Source> seenMatches = new HashMap<>();
    private final Map<String, Source> seenNames = new HashMap<>();
    private int index;

    RouteReader(String host, Names pools, Names limits) {
        this.host = host;
        this.pools = pools;
        this.limits = limits;
    }

    @Nullable
    RouteConfig read(Value value) {
        return value.object(section -> route(section, value));
    }

    private @Nullable RouteConfig route(Section section, Value value) {
        String name = section.read("name", host + "[" + index++ + "]", this::name);
        var match = section.object("match", MatchReader::match);
        // Asked for here too, so that an unknown key is compared with every key there is.
        FORWARDING_KEYS.forEach(section::has);
        FilterTypes.OF_ROUTES.forEach(type -> section.has(type.key()));
        var edits = section.object("headers", HeaderEditsReader::both);
        boolean byPrefix = match == null || match.path() instanceof PathMatch.Prefix;
        var action = action(section, byPrefix);
        List<String> counted = section.read("limits", List.of(), limits::referEach);
        var priority = section.read("priority", PriorityConfig.DEFAULT, RouteReader::priority);
        List<Record> filters = filters(section, match);
        ForeignSyntax.review(value, match);
        if (match != null) {
            warnOfShadow(match, value);
        }
        if (match == null || edits == null || action == null) {
            return null;
        }
        return new RouteConfig(
                section.at(), name, match, action, counted, priority, filters, edits.request(), edits.response());
    }

    private static List<Record> filters(Section section, @Nullable MatchConfig match) {
        List<Record> filters = new ArrayList<>(0);
        for (RouteFilterType<?> type : FilterTypes.OF_ROUTES) {
            Record settings = section.read(type.key(), value -> type.read(value, match));
            if (settings != null) {
                filters.add(settings);
            }
        }
        return filters;
    }

    private @Nullable String name(Value value) {
        String name = value.text(TextRule.NAME);
        Source earlier = name == null ? null : seenNames.putIfAbsent(name, value.at());
        return earlier == null
                ? name
                : value.error(
                        Kind.DUPLICATE,
                        name + " is the route at line " + earlier.line() + " (expected: a name of its own)");
    }

    private void warnOfShadow(MatchConfig match, Value value) {
        Source earlier = seenMatches.putIfAbsent(match, value.at());
        if (earlier != null) {
            value.warning(
                    Kind.UNUSED, "never reached: the route at line " + earlier.line() + " matches the same requests");
        }
    }

    private @Nullable Action action(Section section, boolean byPrefix) {
        String kind = section.exactlyOne("pool", "split", "redirect", "respond");
        if (kind == null) {
            return null;
        }
        if (kind.equals("redirect") || kind.equals("respond")) {
            for (String key : FORWARDING_KEYS) {
                section.conflict(key, "on a route that forwards nothing (expected: only with pool or split)");
            }
        }
        return switch (kind) {
            case "pool" -> {
                String pool = section.read("pool", pools::refer);
                Forwarding forwarding = forwarding(section, byPrefix);
                yield pool == null ? null : new Action.ToPool(pool, forwarding);
            }
            case "split" -> {
                var weighted = section.read("split", this::split);
                Forwarding forwarding = forwarding(section, byPrefix);
                yield weighted == null ? null : new Action.Split(weighted, forwarding);
            }
            case "redirect" -> {
                var redirect = section.read("redirect", value -> RedirectReader.redirect(value, byPrefix));
                yield redirect == null ? null : new Action.RedirectTo(redirect);
            }
            default -> section.read("respond", value -> value.object(RouteReader::respond));
        };
    }

    private @Nullable List<WeightedPool> split(Value value) {
        List<Named> entries = value.named();
        if (value.isMapping() && entries.isEmpty()) {
            return value.wrong("at least one pool with its weight");
        }
        List<WeightedPool> weighted = new ArrayList<>(entries.size());
        for (Named entry : entries) {
            boolean known = pools.refer(entry);
            Integer weight = entry.value().integer(WeightedPool.WEIGHT);
            if (known && weight != null) {
                weighted.add(new WeightedPool(entry.name(), weight));
            }
        }
        if (weighted.isEmpty() || weighted.size() < entries.size()) {
            return null;
        }
        return weighted.stream().allMatch(pool -> pool.weight() == 0)
                ? value.error(Kind.VALUE, "no weight above 0 (expected: at least one)")
                : weighted;
    }

    private static Forwarding forwarding(Section section, boolean byPrefix) {
        record Rewrite(@Nullable PathRewrite path, @Nullable String host) {}
        var rewrite = section.read(
                "rewrite",
                new Rewrite(null, null),
                value -> value.object(
                        parts -> new Rewrite(RedirectReader.path(parts, byPrefix), RedirectReader.host(parts))));
        return new Forwarding(rewrite.path, rewrite.host, timeouts(section), retries(section));
    }

    private static RouteTimeouts timeouts(Section section) {
        Duration request = section.read("timeout", value -> value.duration(RouteTimeouts.RANGE));
        Duration perTry = section.read("per-try-timeout", value -> value.duration(RouteTimeouts.RANGE));
        if (request != null && perTry != null && perTry.compareTo(request) > 0) {
            section.conflict(
                    "per-try-timeout",
                    DurationRange.format(perTry) + " (expected: at most timeout, " + DurationRange.format(request)
                            + ")");
            return new RouteTimeouts(request, request);
        }
        return new RouteTimeouts(request, perTry);
    }

    private static @Nullable PriorityConfig priority(Value value) {
        if (!value.isMapping()) {
            Priority all = value.word(Priority.values());
            return all == null ? null : new PriorityConfig(all, /* header= */ null, List.of());
        }
        return value.object(section -> {
            String header = section.require("header", name -> name.text(TextRule.TOKEN));
            List<CidrBlock> from = section.require("from", networks -> networks.list(AddressReader::cidr));
            Priority otherwise = section.word("otherwise", Priority.NORMAL, Priority.values());
            return header == null || from == null
                    ? null
                    : new PriorityConfig(otherwise, header.toLowerCase(Locale.ROOT), from);
        });
    }

    private static RetryPolicy retries(Section section) {
        RetryPolicy otherwise = retries(RetryPolicy.DEFAULT_ATTEMPTS);
        return section.read("retries", otherwise, value -> {
            if (value.isMapping()) {
                return value.object(RouteReader::retryPolicy);
            }
            Integer attempts = value.integer(RetryPolicy.ATTEMPTS);
            return attempts == null ? null : retries(attempts);
        });
    }

    private static RetryPolicy retries(int attempts) {
        return new RetryPolicy(attempts, Set.copyOf(RetryPolicy.DEFAULT_ON), Set.copyOf(RetryPolicy.DEFAULT_METHODS));
    }

    private static RetryPolicy retryPolicy(Section section) {
        var on = section.read(
                "on", RetryPolicy.DEFAULT_ON, value -> value.list(item -> item.word(RetryPolicy.Cause.values())));
        var methods = section.read(
                "methods", RetryPolicy.DEFAULT_METHODS, value -> value.list(item -> item.text(TextRule.METHOD)));
        return new RetryPolicy(
                section.integer("attempts", RetryPolicy.DEFAULT_ATTEMPTS, RetryPolicy.ATTEMPTS),
                Set.copyOf(on),
                Set.copyOf(methods));
    }

    private static Action.Respond respond(Section section) {
        int status = section.integer("status", Action.Respond.DEFAULT_STATUS, Action.Respond.STATUS);
        var bodyRule = new TextRule(
                TextRule.ANY.pattern(),
                Action.Respond.MAX_BODY_CHARACTERS,
                "text of at most " + Action.Respond.MAX_BODY_CHARACTERS + " characters");
        String body = section.read("body", "", value -> value.text(bodyRule));
        if (!body.isEmpty() && (status == 204 || status == 205 || status == 304)) {
            section.conflict("body", "with status " + status + ", which has none (expected: no body)");
        }
        String contentType = section.read(
                "content-type", Action.Respond.DEFAULT_CONTENT_TYPE, value -> value.text(TextRule.CONTENT_TYPE));
        return new Action.Respond(status, body, contentType);
    }
}
