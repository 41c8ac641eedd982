package io.headgate.importer.haproxy.syntax;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A section of a configuration. Its directives follow those that it inherits. Only the parser modifies it. */
public final class HaproxySection {
    private static final Map<String, String> LEGACY_TIMEOUTS =
            Map.of("connect", "contimeout", "client", "clitimeout", "server", "srvtimeout");

    private final HaproxyDirective header;
    private final List<HaproxyDirective> directives = new ArrayList<>();
    private final Map<String, List<HaproxyDirective>> acls = new HashMap<>();
    private final Map<String, List<HaproxyDirective>> byFirstWord = new HashMap<>();
    private final int inherited;
    private @Nullable Boolean selectsRestrictedBackend;
    private @Nullable HaproxySection spare;

    public HaproxySection(HaproxyDirective header, List<HaproxyDirective> defaults) {
        this.header = header;
        this.inherited = defaults.size();
        defaults.forEach(this::add);
    }

    public void add(HaproxyDirective directive) {
        directives.add(directive);
        String first = directive.word(directive.is("no") ? 1 : 0);
        byFirstWord.computeIfAbsent(first, _ -> new ArrayList<>()).add(directive);
        if (directive.is("acl")) {
            acls.computeIfAbsent(directive.word(1), _ -> new ArrayList<>()).add(directive);
        }
    }

    /** Removes a rule that is one of the section's own directives. */
    void remove(HaproxyDirective rule) {
        directives.remove(rule);
        byFirstWord.getOrDefault(rule.word(0), new ArrayList<>()).remove(rule);
    }

    /** Replaces a rule with another of the same keyword. */
    void replace(HaproxyDirective rule, HaproxyDirective other) {
        directives.set(directives.indexOf(rule), other);
        byFirstWord.getOrDefault(rule.word(0), new ArrayList<>()).replaceAll(each -> each.equals(rule) ? other : each);
    }

    void fallBackTo(HaproxySection backend) {
        spare = backend;
    }

    /** Returns the backend with a fixed response that takes the requests while this one has no server. */
    public Optional<HaproxySection> spare() {
        return Optional.ofNullable(spare);
    }

    public HaproxyDirective header() {
        return header;
    }

    public String kind() {
        return header.word(0);
    }

    public String name() {
        return header.words().size() > 1 ? header.word(1) : "";
    }

    public List<HaproxyDirective> directives() {
        return directives;
    }

    public List<HaproxyDirective> ownDirectives() {
        return directives.subList(inherited, directives.size());
    }

    public List<HaproxyDirective> all(String keyword) {
        return candidates(keyword).stream()
                .filter(directive -> directive.is(keyword))
                .toList();
    }

    /** Returns the directives that start with the keyword's first word, with or without {@code no}. */
    private List<HaproxyDirective> candidates(String keyword) {
        return byFirstWord.getOrDefault(keyword.split(" ", 2)[0], List.of());
    }

    /** Returns the definitions of an ACL, of which any may hold. */
    public List<HaproxyDirective> acls(String name) {
        return acls.getOrDefault(name, List.of());
    }

    /** Returns the section's own directives with this keyword, or the inherited ones if it has none. */
    public List<HaproxyDirective> ownOrInherited(String keyword) {
        List<HaproxyDirective> own = ownDirectives().stream()
                .filter(directive -> directive.is(keyword))
                .toList();
        return own.isEmpty() ? all(keyword) : own;
    }

    /** Returns the last directive with this keyword, unless {@code no} has turned it off, and marks it translated. */
    public Optional<HaproxyDirective> use(String keyword) {
        Optional<HaproxyDirective> last = candidates(keyword).reversed().stream()
                .filter(directive -> directive.is(keyword) || directive.is("no " + keyword))
                .findFirst();
        last.ifPresent(directive -> directive.entry().translated());
        return last.filter(directive -> directive.is(keyword));
    }

    /** Returns whether a backend of this frontend restricts access. Each rule asks, so the analysis runs once. */
    public boolean selectsRestrictedBackend(BooleanSupplier analysis) {
        if (selectsRestrictedBackend == null) {
            selectsRestrictedBackend = analysis.getAsBoolean();
        }
        return selectsRestrictedBackend;
    }

    public boolean hasServers() {
        return byFirstWord.containsKey("server") || byFirstWord.containsKey("server-template");
    }

    public boolean isHttp() {
        return use("mode").filter(mode -> mode.is("mode http")).isPresent();
    }

    /** Returns a timeout such as {@code connect}. HAProxy has none if the directive is absent or zero. */
    public Optional<Duration> timeout(String name) {
        return use("timeout " + name)
                .map(line -> line.time(line.word(2)))
                .or(() -> Optional.ofNullable(LEGACY_TIMEOUTS.get(name))
                        .flatMap(legacy -> use(legacy).or(() -> use("timeout " + legacy)))
                        .map(line -> line.time(line.word(line.is("timeout") ? 2 : 1))))
                .filter(Duration::isPositive);
    }
}
