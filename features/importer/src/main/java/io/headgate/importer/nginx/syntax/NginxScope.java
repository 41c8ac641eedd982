package io.headgate.importer.nginx.syntax;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A block with the blocks around it. As in nginx, a block inherits the directives of a name only if it has none of that
 * name itself. Immutable.
 */
public final class NginxScope {
    private final NginxDirective block;
    private final @Nullable NginxScope parent;
    private final Map<String, List<NginxDirective>> byName = new LinkedHashMap<>();
    private final Map<List<String>, List<NginxDirective>> byPair = new HashMap<>();

    public NginxScope(NginxDirective block, @Nullable NginxScope parent) {
        this.block = block;
        this.parent = parent;
        block.children()
                .forEach(child -> byName.computeIfAbsent(child.name(), _ -> new ArrayList<>())
                        .add(child));
    }

    public NginxDirective block() {
        return block;
    }

    public NginxScope enter(NginxDirective inner) {
        return new NginxScope(inner, this);
    }

    /** Returns this scope and those around it, innermost first. */
    public List<NginxScope> chain() {
        List<NginxScope> chain = new ArrayList<>();
        for (NginxScope scope = this; scope != null; scope = scope.parent) {
            chain.add(scope);
        }
        return chain;
    }

    /** Returns the block's own directives of a name. */
    public List<NginxDirective> own(String name) {
        return byName.getOrDefault(name, List.of());
    }

    /** Returns the first of the block's own directives whose name matches. */
    public Optional<NginxDirective> first(Pattern names) {
        return byName.keySet().stream()
                .filter(names.asMatchPredicate())
                .findFirst()
                .map(name -> own(name).getFirst());
    }

    /** Returns the block's own directives of either name, in their order. */
    public List<NginxDirective> own(String name, String other) {
        if (!byName.containsKey(name) || !byName.containsKey(other)) {
            return own(byName.containsKey(name) ? name : other);
        }
        return byPair.computeIfAbsent(
                List.of(name, other),
                _ -> block.children().stream()
                        .filter(child ->
                                child.name().equals(name) || child.name().equals(other))
                        .toList());
    }

    /** Returns the innermost scope that has a directive with one of the names. */
    public Optional<NginxScope> declaring(String... names) {
        for (NginxScope scope = this; scope != null; scope = scope.parent) {
            for (String name : names) {
                if (scope.byName.containsKey(name)) {
                    return Optional.of(scope);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the directives of a name that apply here. */
    public List<NginxDirective> all(String name) {
        // opentelemetry_propagate adds these two directives to its block, which then inherits neither.
        boolean isAdded = name.equals("proxy_set_header") || name.equals("fastcgi_param");
        return (isAdded ? declaring(name, "opentelemetry_propagate") : declaring(name))
                .map(scope -> scope.own(name))
                .orElse(List.of());
    }

    /** Returns the {@code add_header} directives that apply here, in their order, by {@code add_header_inherit}. */
    public List<NginxDirective> addedHeaders() {
        List<NginxDirective> own = own("add_header");
        String inheritance = value("add_header_inherit", "on");
        if (parent == null || inheritance.equals("off") || !(own.isEmpty() || inheritance.equals("merge"))) {
            return own;
        }
        return Stream.concat(own.stream(), parent.addedHeaders().stream()).toList();
    }

    /** Returns the directive that applies here. */
    public Optional<NginxDirective> find(String name) {
        return declaring(name).map(scope -> scope.own(name).getLast());
    }

    /** Returns the directive that applies here, and records that it is translated. */
    public Optional<NginxDirective> use(String name) {
        return find(name).map(NginxDirective::use);
    }

    /** Returns the first argument of the directive that applies here, and records that it is translated. */
    public String value(String name, String otherwise) {
        return use(name).map(directive -> directive.arg(0)).orElse(otherwise);
    }

    /** Whether a flag that is off by default is on here. Records that it is translated. */
    public boolean isOn(String name) {
        return !value(name, "off").equalsIgnoreCase("off");
    }
}
