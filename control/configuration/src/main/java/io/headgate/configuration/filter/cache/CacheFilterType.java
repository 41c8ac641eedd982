package io.headgate.configuration.filter.cache;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.shown;

import io.headgate.configuration.cache.CacheConfig;
import io.headgate.configuration.filter.spi.CounterColumn;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.configuration.filter.spi.RouteScope;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.filter.CacheCounter;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.StatusColumn;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Declares the route key {@code cache}: its reader, schema, status and metrics. The node provides the filter. */
public final class CacheFilterType implements RouteFilterType<CachePolicy> {
    @Override
    public String key() {
        return CacheConfig.KEY;
    }

    @Override
    public Class<CachePolicy> settingsType() {
        return CachePolicy.class;
    }

    @Override
    public boolean needsPool() {
        return true;
    }

    @Override
    public @Nullable CachePolicy read(YamlValue value, RouteScope scope) {
        return CachePolicyReader.read(value, scope);
    }

    @Override
    public String schema() {
        return """
                {
                  "title": "hosts.PATTERN.routes[].cache",
                  "description": "Stores the pool's responses, and serves later requests from them.",
                  "type": ["boolean", "object"],
                  "additionalProperties": false,
                  "properties": {
                    "ttl": {
                      "description": "The lifetime of responses that state none: one duration, or one for each status.",
                      "anyOf": [
                        { "$ref": "#/$defs/duration" },
                        { "type": "object", "minProperties": 1,
                          "propertyNames": { "pattern": "^([2-5]([0-9][0-9]|xx)|any)$" },
                          "additionalProperties": { "$ref": "#/$defs/duration" } }
                      ]
                    },
                    "max-ttl": { "description": "The upper bound of every lifetime.", "$ref": "#/$defs/duration" },
                    "stale-while-revalidate": {
                      "description": "How long a stale response is served while it is fetched again.",
                      "default": "0s", "$ref": "#/$defs/duration"
                    },
                    "stale-if-error": {
                      "description": "How long a stale response is served if the endpoints fail.",
                      "default": "0s", "$ref": "#/$defs/duration"
                    },
                    "lock-timeout": {
                      "description": "How long concurrent misses wait for the response headers of one fetch.",
                      "default": "10s", "$ref": "#/$defs/duration"
                    },
                    "ignore-headers": {
                      "description": "Response headers that have no effect on caching.",
                      "default": [], "type": "array",
                      "items": { "enum": ["cache-control", "expires", "set-cookie", "vary", "surrogate-control",
                                          "cdn-cache-control", "x-accel-expires"] }
                    },
                    "ignore-query": {
                      "description": "Query parameters that are left out of the cache key. true: all of them.",
                      "default": false, "type": ["boolean", "array"], "maxItems": 64, "items": { "type": "string" }
                    },
                    "key": { "description": "A template that is added to the cache key.", "type": "string" },
                    "allow-credentials": {
                      "description": "Credentials with which a request still uses the cache.",
                      "default": [], "type": "array",
                      "items": { "enum": ["authorization", "cookie", "client-certificate", "user"] }
                    },
                    "credential-headers": {
                      "description": "Request headers with which a request bypasses the cache.",
                      "default": [], "type": "array", "maxItems": 64, "items": { "type": "string" }
                    },
                    "bypass": {
                      "description": "Requests that match any of these conditions bypass the cache.",
                      "default": [], "type": "array", "maxItems": 64, "items": { "$ref": "#/$defs/match" }
                    }
                  }
                }
                """;
    }

    /** Returns a filter that forwards every request, because only a node has a cache. */
    @Override
    public HttpFilter compile(CachePolicy settings) {
        return _ -> FilterResult.CONTINUE;
    }

    @Override
    public FilterProvider.Factory factory(Configuration configuration) {
        return FilterProvider.Factory.NONE;
    }

    @Override
    public List<StatusColumn<FilterRow>> columns() {
        return List.of(
                StatusColumn.percent(
                        "hitPercent",
                        "Share of lookups that were served with a stored body. Bypassed requests are no lookups.",
                        row -> hitPercent(row.counters()::count)),
                // Computed from the counts, which the text table sums for the routes that inherit the key.
                StatusColumn.number("HIT RATIO", CacheFilterType::hitRatio),
                outcome(CacheOutcome.HIT, "Requests served from a fresh entry, or from another request's fetch."),
                outcome(CacheOutcome.MISS, "Requests that were forwarded because there was no entry."),
                outcome(CacheOutcome.EXPIRED, "Requests that were forwarded because the entry was stale."),
                outcome(CacheOutcome.REVALIDATED, "Requests served from a stale entry that the endpoint confirmed."),
                outcome(CacheOutcome.UPDATING, "Requests served from a stale entry while it was fetched again."),
                outcome(CacheOutcome.STALE, "Requests served from a stale entry because the endpoints failed."),
                outcome(CacheOutcome.BYPASS, "Requests that were forwarded without a lookup."),
                unlisted(
                        CacheCounter.COLLAPSED,
                        "collapsed",
                        "Requests that were served from another request's fetch.",
                        "headgate_cache_collapsed_requests_total"),
                CounterColumn.of(
                        CacheCounter.STORED,
                        "stored",
                        "Responses that were stored.",
                        "headgate_cache_stored_total",
                        "STORED"),
                CounterColumn.of(
                        CacheCounter.NOT_STORED,
                        "notStored",
                        "Fetched responses that could not be stored.",
                        "headgate_cache_not_stored_total",
                        "NOT STORED"),
                unlisted(
                        CacheCounter.BACKGROUND_FETCHES,
                        "backgroundFetches",
                        "Fetches that the cache made without a waiting client.",
                        "headgate_cache_background_fetches_total"),
                unlisted(
                        CacheCounter.DISK_HITS,
                        "diskHits",
                        "Requests that were served from an entry that had to be read from disk.",
                        "headgate_cache_disk_hits_total"));
    }

    private static StatusColumn<FilterRow> outcome(CacheOutcome outcome, String help) {
        return StatusColumn.count(
                word(outcome),
                help,
                row -> row.counters().count(outcome),
                counter("headgate_cache_requests_total")
                        .saying("Requests on routes with a cache, by outcome: hit, miss, expired, revalidated,"
                                + " updating, stale or bypass.")
                        .by("outcome")
                        .as(word(outcome)),
                shown(outcome.name()));
    }

    /** Returns a column that the text table omits, which is wide enough without it. */
    private static StatusColumn<FilterRow> unlisted(CacheCounter counter, String name, String help, String metric) {
        return StatusColumn.count(name, help, row -> row.counters().count(counter), counter(metric));
    }

    private static String word(CacheOutcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }

    private static String hitRatio(RowCells row) {
        return String.format(Locale.ROOT, "%.1f%%", hitPercent(outcome -> row.count(word(outcome))));
    }

    private static double hitPercent(ToLongFunction<CacheOutcome> counts) {
        long served = 0;
        long forwarded = 0;
        for (CacheOutcome outcome : CacheOutcome.values()) {
            switch (outcome) {
                case HIT, REVALIDATED, UPDATING, STALE -> served += counts.applyAsLong(outcome);
                case MISS, EXPIRED -> forwarded += counts.applyAsLong(outcome);
                case BYPASS -> {}
            }
        }
        return served == 0 ? 0 : 100.0 * served / (served + forwarded);
    }
}
