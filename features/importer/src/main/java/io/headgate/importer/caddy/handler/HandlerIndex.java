package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyMatchers;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.source.UnsetVariables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Consecutive handlers of one kind, by the host or the start of the path that they require. A site with a thousand
 * paths has a thousand branches, and with the index each of them tests only a few handlers. Immutable.
 */
final class HandlerIndex {
    /** In a series of one of these kinds, every matcher sees the same path. */
    private static final Set<String> KINDS = Set.of("handle", "rewrite", "redir", "respond", "header", "reverse_proxy");

    private final List<SiteHandler> handlers;
    private final NavigableMap<String, List<Integer>> positionsByStart = new TreeMap<>();

    private final Map<String, List<Integer>> positionsByHost = new HashMap<>();

    private HandlerIndex(List<SiteHandler> handlers) {
        this.handlers = handlers;
        for (int i = 0; i < handlers.size(); i++) {
            var matcher = handlers.get(i).matcher();
            List<String> hosts = matcher == null ? List.of() : CaddyMatchers.requiredHosts(matcher);
            for (String host : hosts) {
                positionsByHost.computeIfAbsent(host, _ -> new ArrayList<>()).add(i);
            }
            if (!hosts.isEmpty()) {
                continue;
            }
            positionsByStart
                    .computeIfAbsent(
                            matcher == null ? "" : CaddyMatchers.requiredStart(matcher), _ -> new ArrayList<>())
                    .add(i);
        }
    }

    /** Replaces each series of handlers that can be indexed by one handler that stands for it. */
    static List<SiteHandler> group(List<SiteHandler> handlers) {
        List<SiteHandler> grouped = new ArrayList<>();
        int start = 0;
        while (start < handlers.size()) {
            SiteHandler first = handlers.get(start);
            int end = start + 1;
            while (end < handlers.size()
                    && KINDS.contains(first.kind())
                    && handlers.get(end).kind().equals(first.kind())) {
                end++;
            }
            List<SiteHandler> series = List.copyOf(handlers.subList(start, end));
            grouped.add(
                    series.size() == 1
                            ? first
                            : new SiteHandler(first.directive(), null, series, new HandlerIndex(series)));
            start = end;
        }
        return grouped;
    }

    /** Returns the handlers that may match such a path on a host, in their order. */
    List<SiteHandler> candidates(KnownText path, String host) {
        String start = path.start();
        Set<Integer> positions = new TreeSet<>(positionsByHost.getOrDefault(host, List.of()));
        if (!UnsetVariables.in(host).isEmpty()) {
            positionsByHost.values().forEach(positions::addAll);
        }
        for (int length = 0; length <= start.length(); length++) {
            positions.addAll(positionsByStart.getOrDefault(start.substring(0, length), List.of()));
        }
        if (!path.isComplete()) {
            positionsByStart.subMap(start, start + Character.MAX_VALUE).values().forEach(positions::addAll);
        }
        return positions.stream().map(handlers::get).toList();
    }
}
