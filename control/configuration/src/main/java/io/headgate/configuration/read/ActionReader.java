package io.headgate.configuration.read;

import io.headgate.configuration.filter.FilterTypes;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.ActionConfig.Forwarding;
import io.headgate.configuration.model.ActionConfig.WeightedPool;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.PathRewriteConfig;
import io.headgate.configuration.model.PersistenceConfig;
import io.headgate.configuration.model.RetryConfig;
import io.headgate.configuration.model.RouteTimeouts;
import io.headgate.configuration.rollout.CanaryConfig;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.proxy.template.Template;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the action of a route, and the keys that control forwarding. Used for one read of a configuration. */
final class ActionReader {
    /** The keys that need a pool or a split. */
    static final List<String> FORWARDING_KEYS =
            List.of("priority", "rewrite", "timeout", "per-try-timeout", "tunnel-timeout", "retries");

    /** The keys of which a route needs one. */
    static final List<String> ACTION_KEYS = Stream.concat(
                    Stream.of("pool", "split", "redirect", "respond"),
                    FilterTypes.OF_ROUTES.stream()
                            .filter(RouteFilterType::isAction)
                            .map(RouteFilterType::key))
            .toList();

    /** The only action that can share a route with a pool, which then gets the requests that find no file. */
    private static final String FILES = "files";

    private final DeclaredNames pools;

    ActionReader(DeclaredNames pools) {
        this.pools = pools;
    }

    static boolean forwards(YamlSection route) {
        return route.has("pool") || route.has("split");
    }

    /** Reads a route's action. {@code match} is null if the route's conditions are invalid. */
    @Nullable
    ActionConfig read(YamlSection section, @Nullable MatchConfig match) {
        boolean forwards = forwards(section);
        var persistence = section.read("persistence", value -> value.object(PersistenceReader::persistence));
        YamlValue shares = section.find("split");
        var canary = section.read(CanaryConfig.KEY, value -> shares == null ? null : CanaryConfig.read(value, shares));
        if (canary != null && persistence == null) {
            persistence = new PersistenceConfig.Cookie(CanaryConfig.DEFAULT_COOKIE, /* ttl= */ null);
        }
        if (shares == null) {
            section.conflict(CanaryConfig.KEY, "applies only to routes with split, such as { api: 100, api-next: 0 }");
            section.conflict(
                    "persistence",
                    "applies only to routes with split."
                            + " To keep a client on one endpoint, set persistence on the pool.");
        }
        String kind = section.exactlyOne(ACTION_KEYS.stream()
                .filter(key -> !(forwards && key.equals(FILES)))
                .toArray(String[]::new));
        if (kind == null) {
            return null;
        }
        if (!forwards) {
            for (String key : FORWARDING_KEYS) {
                String advice = kind.equals(FILES) && key.equals("rewrite")
                        ? ". To serve another path, as with nginx's alias, use files.path: { template: \"${rest}\" }."
                        : "";
                section.conflict(key, "applies only to routes with pool or split, and this route has " + kind + advice);
            }
        }
        return switch (kind) {
            case "pool" -> {
                String pool = section.read("pool", pools::refer);
                Forwarding forwarding = forwarding(section, match);
                yield pool == null ? null : new ActionConfig.ToPool(pool, forwarding);
            }
            case "split" -> {
                var weighted = section.read("split", this::split);
                Forwarding forwarding = forwarding(section, match);
                yield weighted == null
                        ? null
                        : new ActionConfig.Split(
                                weighted,
                                forwarding,
                                /* isSticky= */ false,
                                persistence,
                                canary == null ? null : canary.pool());
            }
            case "redirect" -> {
                var redirect = section.read("redirect", value -> RedirectReader.redirect(value, match));
                yield redirect == null ? null : new ActionConfig.RedirectTo(redirect);
            }
            case "respond" -> section.read("respond", value -> value.object(keys -> respond(keys, match)));
            default -> new ActionConfig.ByFilter(kind);
        };
    }

    private @Nullable List<WeightedPool> split(YamlValue value) {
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
                ? value.error(Kind.VALUE, "all weights are 0. Give at least one pool a higher weight.")
                : weighted;
    }

    private static Forwarding forwarding(YamlSection section, @Nullable MatchConfig match) {
        record Rewrite(
                @Nullable PathRewriteConfig path,
                @Nullable Template query,
                @Nullable Template host) {}
        var rewrite = section.read(
                "rewrite",
                new Rewrite(null, null, null),
                value -> value.object(parts -> new Rewrite(
                        RedirectReader.path(parts, match),
                        RedirectReader.value(parts, "query", Template.Kind.QUERY, match),
                        RedirectReader.value(parts, "host", Template.Kind.HOST, match))));
        return new Forwarding(rewrite.path, rewrite.query, rewrite.host, timeouts(section), retries(section));
    }

    private static RouteTimeouts timeouts(YamlSection section) {
        Duration written = section.read("timeout", value -> value.timeout(RouteTimeouts.RANGE));
        Duration request = DurationBounds.NONE.equals(written) ? null : written;
        Duration perTry = section.read("per-try-timeout", value -> value.timeout(RouteTimeouts.RANGE));
        Duration tunnel = section.read(
                "tunnel-timeout", RouteTimeouts.DEFAULT_TUNNEL, value -> value.timeout(RouteTimeouts.RANGE));
        if (request != null && perTry != null && RouteTimeouts.exceeds(perTry, request)) {
            section.conflict(
                    "per-try-timeout",
                    DurationBounds.format(perTry) + " (expected: at most timeout, " + DurationBounds.format(request)
                            + ")");
            return new RouteTimeouts(request, request, tunnel);
        }
        return new RouteTimeouts(request, perTry, tunnel);
    }

    private static RetryConfig retries(YamlSection section) {
        RetryConfig otherwise = retries(RetryConfig.DEFAULT_ATTEMPTS);
        return section.read("retries", otherwise, value -> {
            if (value.isMapping()) {
                return value.object(ActionReader::retryPolicy);
            }
            Integer attempts = value.integer(RetryConfig.ATTEMPTS);
            return attempts == null ? null : retries(attempts);
        });
    }

    private static RetryConfig retries(int attempts) {
        return new RetryConfig(attempts, Set.copyOf(RetryConfig.DEFAULT_ON), Set.copyOf(RetryConfig.DEFAULT_METHODS));
    }

    private static RetryConfig retryPolicy(YamlSection section) {
        var on = section.read(
                "on", RetryConfig.DEFAULT_ON, value -> value.list(item -> item.word(RetryConfig.Cause.values())));
        var methods = section.read(
                "methods", RetryConfig.DEFAULT_METHODS, value -> value.list(item -> item.text(TextRule.METHOD)));
        return new RetryConfig(
                section.integer("attempts", RetryConfig.DEFAULT_ATTEMPTS, RetryConfig.ATTEMPTS),
                Set.copyOf(on),
                Set.copyOf(methods));
    }

    private static ActionConfig.Respond respond(YamlSection section, @Nullable MatchConfig match) {
        int status = section.integer("status", ActionConfig.Respond.DEFAULT_STATUS, ActionConfig.Respond.STATUS);
        var bodyRule = new TextRule(
                TextRule.ANY.pattern(),
                ActionConfig.Respond.MAX_BODY_CHARACTERS,
                "text of at most " + ActionConfig.Respond.MAX_BODY_CHARACTERS + " characters");
        String body = section.read("body", "", value -> value.isMapping() ? "" : value.text(bodyRule));
        TemplateConfig template = section.read(
                "body", value -> value.isMapping() ? TemplateConfig.read(value, Template.Kind.TEXT, match) : null);
        if ((!body.isEmpty() || template != null) && (status == 204 || status == 205 || status == 304)) {
            section.conflict("body", "a response with status " + status + " cannot have a body");
        }
        String contentType = section.read(
                "content-type", ActionConfig.Respond.DEFAULT_CONTENT_TYPE, value -> value.text(TextRule.CONTENT_TYPE));
        return new ActionConfig.Respond(
                status, body, contentType, /* reason= */ null, template == null ? null : template.compile());
    }
}
