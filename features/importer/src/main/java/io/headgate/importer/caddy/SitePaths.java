package io.headgate.importer.caddy;

import io.headgate.importer.caddy.syntax.CaddyDirective;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Joins the sites whose addresses differ only in their paths into one, with a {@code handle} for each. Stateless. */
final class SitePaths {
    private static final Pattern WITH_PATH = Pattern.compile("((?:(?i:https?)://)?+[^/]*)(/.+)");

    /** Directives that are valid only directly within a site. */
    private static final Set<String> OF_SITE = Set.of("tls", "bind", "log", "handle_errors");

    private record Part(CaddyDirective site, String path) {}

    private SitePaths() {}

    /** Returns the sites, of which none has a path in its addresses. */
    static List<CaddyDirective> join(List<CaddyDirective> sites) {
        Map<Set<String>, List<Part>> byAddresses = new LinkedHashMap<>();
        for (CaddyDirective site : sites) {
            Set<String> addresses = new TreeSet<>();
            TreeSet<String> paths = new TreeSet<>();
            site.words().stream()
                    .flatMap(word -> Arrays.stream(word.split(",")))
                    .forEach(address -> {
                        Matcher split = WITH_PATH.matcher(address);
                        addresses.add(split.matches() ? split.group(1) : address);
                        paths.add(split.matches() ? split.group(2) : "");
                    });
            if (paths.size() > 1) {
                throw site.invalid("its addresses have different paths. Write a handle block for each path.");
            }
            byAddresses
                    .computeIfAbsent(addresses, _ -> new ArrayList<>())
                    .add(new Part(site, paths.isEmpty() ? "" : paths.first()));
        }
        List<CaddyDirective> joined = new ArrayList<>();
        byAddresses.forEach((addresses, parts) -> {
            if (parts.stream().allMatch(part -> part.path().isEmpty())) {
                parts.forEach(part -> joined.add(part.site()));
            } else {
                joined.add(site(List.copyOf(addresses), parts));
            }
        });
        return joined;
    }

    private static CaddyDirective site(List<String> addresses, List<Part> parts) {
        CaddyDirective first = parts.getFirst().site();
        if (parts.stream().noneMatch(part -> part.path().isEmpty())) {
            first.entry().differs("Other paths get an empty response, even if a site with a wildcard matches them.");
        }
        List<CaddyDirective> children = new ArrayList<>();
        List<CaddyDirective> handles = new ArrayList<>();
        // Caddy tries the site with the longest path first.
        for (Part part : parts.stream()
                .sorted(Comparator.comparingInt(
                        each -> -each.path().replace("*", "").length()))
                .toList()) {
            List<CaddyDirective> block = new ArrayList<>();
            for (CaddyDirective child : part.site().children()) {
                (OF_SITE.contains(child.name()) ? children : block).add(child);
                if (parts.size() > 1 && child.name().equals("bind")) {
                    throw child.invalid("sites with paths share their listeners. Write one site with handle blocks.");
                }
                if (parts.size() > 1 && child.name().matches("log|handle_errors")) {
                    child.entry().differs("It applies to all sites that have these addresses with any path.");
                }
            }
            List<String> matcher = part.path().isEmpty() ? List.of() : List.of(part.path());
            handles.add(new CaddyDirective("handle", matcher, block, part.site().entry()));
        }
        children.add(new CaddyDirective("route", List.of(), handles, first.entry()));
        return new CaddyDirective(
                addresses.getFirst(), addresses.subList(1, addresses.size()), children, first.entry());
    }
}
