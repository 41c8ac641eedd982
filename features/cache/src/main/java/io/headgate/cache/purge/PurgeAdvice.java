package io.headgate.cache.purge;

import io.headgate.base.Json;
import io.headgate.configuration.filter.cache.CachePolicy;
import io.headgate.configuration.model.Configuration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the purges that are valid, but probably not what was meant. Immutable. */
public final class PurgeAdvice {
    private static final int MAX_WARNINGS = 10;

    /** The patterns of the hosts that have a route with a cache. */
    private final Set<String> patterns;

    public PurgeAdvice(Configuration configuration) {
        patterns = configuration.hosts().stream()
                .filter(host -> host.routes().stream()
                        .anyMatch(route -> route.filter(CachePolicy.class).isPresent()))
                .flatMap(host -> Stream.concat(Stream.of(host.pattern()), host.aliases().stream()))
                .map(Object::toString)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns a sentence for each kind of mistake and item. */
    public List<String> warnings(List<Purge> purges) {
        return purges.stream()
                .flatMap(this::warnings)
                .distinct()
                .limit(MAX_WARNINGS)
                .toList();
    }

    private Stream<String> warnings(Purge purge) {
        return switch (purge) {
            case Purge.Url(String url)
            when url.endsWith("*") ->
                Stream.concat(
                        unknownHost(url),
                        Stream.of("The * in " + url + " is no wildcard. Purge a prefix to cover several URLs."));
            case Purge.Url(String url) -> unknownHost(url);
            case Purge.Prefix(String prefix)
            when prefix.contains("?") && !prefix.endsWith("?") ->
                Stream.concat(
                        unknownHost(prefix),
                        Stream.of(prefix + " covers only queries that start like that without their ignored"
                                + " parameters. Purge the URL without a query to cover all."));
            case Purge.Prefix(String prefix) -> unknownHost(prefix);
            case Purge.Tag(String tag)
            when tag.contains(" ") || tag.contains(",") ->
                Stream.of(Json.quoted(tag) + " was purged as one tag. Give several tags one by one.");
            case Purge.Tag(String tag)
            when tag.contains("*") -> Stream.of("The * in the tag " + Json.quoted(tag) + " is no wildcard.");
            case Purge.Tag _, Purge.All _, Purge.Since _ -> Stream.empty();
        };
    }

    private Stream<String> unknownHost(String url) {
        String host = CacheUrl.hostOf(url);
        boolean isKnown = patterns.contains(host) || patterns.contains("*");
        for (int dot = host.indexOf('.'); dot >= 0 && !isKnown; dot = host.indexOf('.', dot + 1)) {
            isKnown = patterns.contains("*" + host.substring(dot));
        }
        return isKnown
                ? Stream.empty()
                : Stream.of("No route of the host " + host + " has a cache. Check its spelling.");
    }
}
