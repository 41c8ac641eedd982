package io.headgate.importer.nginx;

import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.nginx.cache.CacheZones;
import io.headgate.importer.nginx.module.TracingModule;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.source.OutsideLinks;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the servers of one http or stream block share. Confined to one import. */
final class NginxTranslation {
    /** The argument of an http or stream block that the file only implies. */
    static final String IMPLIED = "implied";

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)");

    /** Directives whose arguments have an effect on the routes only if some block turns a cache on. */
    private static final Pattern CACHING = Pattern.compile("\\w+_(cache\\w*|no_cache)");

    private static final Set<String> SCRIPT_STEPS = Set.of("if", "set", "rewrite", "return");

    final OutputConfig output;
    final NginxScope top;
    final NginxPools pools;
    final NginxLimits limits;
    final NginxLogs logs;
    final CacheZones cacheZones;
    final TracingModule tracing;
    final NginxAccess access = new NginxAccess();
    final ClearTextRedirects clearTextRedirects = new ClearTextRedirects();
    final RealIp realIp = new RealIp(this);

    /** Set with the listeners, before any route is translated. */
    boolean listensForQuic;

    /** Whether a listener of the output has HTTP/3. Set with the listeners. */
    boolean servesHttp3;

    final PathCaptures captures = new PathCaptures();
    final Lookups lookups;

    /** The number of directives and rows of tables. */
    final int size;

    private final Path prefix;
    private final Map<String, Optional<String>> outsideLinks = new HashMap<>();
    private final Map<String, NginxDirective> tables = new HashMap<>();
    private final Map<String, NginxDirective> tablesByGroup = new HashMap<>();
    private final Map<String, NginxDirective> splits = new HashMap<>();
    private final Set<NginxDirective> volatileTables = new HashSet<>();
    private final Map<List<Object>, MapBlock> blocks = new HashMap<>();
    private final Map<NginxDirective, UntranslatableException> failures = new HashMap<>();
    private final Map<NginxDirective, ScriptIndex> scripts = new HashMap<>();
    private final NavigableSet<String> readVariables = new TreeSet<>(Set.of("$args", "$limit_rate"));
    /** The servers that define each variable. The top block stands for directives outside any server. */
    private final Map<String, Set<NginxDirective>> definers = new HashMap<>();

    private final Set<String> readAfterServerScript = new HashSet<>();
    private final Map<String, Optional<SearchRegex>> regexes = new HashMap<>();

    /** @param prefix absolute; the directory of nginx.conf */
    NginxTranslation(OutputConfig output, NginxDirective main, NginxScope top, Path prefix) {
        this.output = output;
        this.top = top;
        this.prefix = prefix;
        logs = new NginxLogs(this, top);
        tracing = TracingModule.of(main, top, prefix, output.tracing());
        pools = new NginxPools(output, top, this::file);
        limits = new NginxLimits(output, top);
        cacheZones = new CacheZones(top.block());
        lookups = new Lookups(this, output);
        size = (int) top.block().descendants().count();
        top.own("split_clients").forEach(split -> splits.put(variableOf(split), split));
        for (NginxDirective map : top.own("map")) {
            map.children().stream()
                    .flatMap(row -> NginxValues.NAMED_GROUP.matcher(row.name()).results())
                    .forEach(group -> tablesByGroup.putIfAbsent(group.group(1).toLowerCase(Locale.ROOT), map));
            if (!map.children("volatile").isEmpty()) {
                volatileTables.add(map);
            }
        }
        Stream.concat(top.own("map").stream(), top.own("geo").stream())
                .forEach(table -> tables.put(variableOf(table), table));
        top.block()
                .descendants()
                .flatMap(NginxTranslation::argumentsRead)
                .flatMap(argument -> VARIABLE.matcher(argument).results())
                .forEach(variable -> readVariables.add("$" + variable.group(1).toLowerCase(Locale.ROOT)));
        collectLaterReads(top.block(), /* isServerScript= */ false);
        for (NginxDirective child : top.block().children()) {
            NginxDirective owner = child.name().equals("server") ? child : top.block();
            Stream.concat(Stream.of(child), child.descendants())
                    .flatMap(NginxTranslation::variablesDefined)
                    .forEach(name -> definers.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new HashSet<>())
                            .add(owner));
        }
    }

    private static Stream<String> variablesDefined(NginxDirective directive) {
        Stream<String> groups = Stream.concat(Stream.of(directive.name()), directive.args().stream())
                .flatMap(word -> NginxValues.NAMED_GROUP.matcher(word).results())
                .map(group -> group.group(1));
        return Stream.concat(
                groups,
                directive.name().matches("set|set_.*|.*_set")
                                && !directive.args().isEmpty()
                        ? NginxVariables.names(directive.arg(0))
                        : Stream.empty());
    }

    private static Stream<String> argumentsRead(NginxDirective directive) {
        if (directive.name().equals("access_log")) {
            return directive.option("if").stream();
        }
        return directive.name().equals("log_format")
                        || (directive.isInert()
                                && CACHING.matcher(directive.name()).matches())
                ? Stream.empty()
                : directive.args().stream().skip(directive.name().equals("set") ? 1 : 0);
    }

    private void collectLaterReads(NginxDirective block, boolean isServerScript) {
        for (NginxDirective directive : block.children()) {
            boolean isStep = isServerScript && SCRIPT_STEPS.contains(directive.name());
            if (!isStep) {
                directive.args().stream()
                        .flatMap(argument -> VARIABLE.matcher(argument).results())
                        .forEach(name -> readAfterServerScript.add(name.group(1).toLowerCase(Locale.ROOT)));
            }
            collectLaterReads(directive, isStep || directive.name().equals("server"));
        }
    }

    /** Whether anything but the script of a server mentions a variable. */
    boolean isReadAfterServerScript(String variable) {
        return readAfterServerScript.contains(variable);
    }

    private static String variableOf(NginxDirective table) {
        return table.lastArg().replace("$", "").toLowerCase(Locale.ROOT);
    }

    /** Whether the value of a variable, given with its dollar sign, may have an effect on the output. */
    boolean isRead(String variable) {
        return readVariables.contains(variable.toLowerCase(Locale.ROOT));
    }

    /** Like {@link #isRead}, for all variables whose names start with a text in lower case. */
    boolean readsVariableFrom(String start) {
        return !readVariables.subSet(start, start + Character.MAX_VALUE).isEmpty();
    }

    /** Whether only other servers give a variable a value, so that it is empty in this one. */
    boolean isSetOnlyOutside(NginxDirective server, String variable) {
        Set<NginxDirective> owners = definers.getOrDefault(variable, Set.of());
        return !owners.isEmpty() && !owners.contains(server) && !owners.contains(top.block());
    }

    /** Whether the file is meant to be included in an nginx.conf, of which the importer assumes the usual defaults. */
    boolean isFragment() {
        return top.block().args().contains(IMPLIED);
    }

    /** Returns the absolute name of a file, so that the output works in any directory. */
    String file(String name) {
        return name.startsWith("/") ? name : prefix + "/" + name;
    }

    /** Describes the links that lead out of a root, if it has any. */
    Optional<String> outsideLinks(String root) {
        return outsideLinks.computeIfAbsent(root, _ -> OutsideLinks.describe(Path.of(root)));
    }

    /** Returns the map or geo block that defines a variable. */
    Optional<NginxDirective> table(String variable) {
        return Optional.ofNullable(tables.get(variable));
    }

    /** Returns the map in which an expression has a group of this name. */
    Optional<NginxDirective> tableWithGroup(String name) {
        return Optional.ofNullable(tablesByGroup.get(name));
    }

    /** Returns the {@code split_clients} block that defines a variable. */
    Optional<NginxDirective> split(String variable) {
        return Optional.ofNullable(splits.get(variable));
    }

    /** Returns the variables that the map of a variable reads, apart from its groups. */
    Set<String> inputs(String variable) {
        NginxDirective table = tables.get(variable);
        try {
            MapBlock block = table == null ? null : read(table, "");
            return block == null
                    ? Set.of()
                    : Stream.concat(
                                    Stream.of(block.key()),
                                    block.variables().stream().map(name -> "$" + name))
                            .flatMap(NginxVariables::names)
                            .collect(Collectors.toSet());
        } catch (UntranslatableException _) {
            return Set.of();
        }
    }

    boolean isVolatile(NginxDirective table) {
        return volatileTables.contains(table);
    }

    /**
     * Returns the rows of a map or geo block.
     *
     * @param group the name of the group whose text replaces the values, or the empty string
     */
    MapBlock read(NginxDirective table, String group) {
        if (failures.containsKey(table)) {
            throw failures.get(table);
        }
        try {
            MapBlock block = blocks.computeIfAbsent(List.of(table), _ -> MapBlock.of(this, table));
            return group.isEmpty() ? block : blocks.computeIfAbsent(List.of(table, group), _ -> block.group(group));
        } catch (UntranslatableException e) {
            failures.put(table, e);
            throw e;
        }
    }

    ScriptIndex script(NginxDirective block) {
        return scripts.computeIfAbsent(block, _ -> new ScriptIndex(this, block));
    }

    /** Compiles a regular expression, unless Headgate cannot match it. */
    Optional<SearchRegex> regex(String source, boolean ignoreCase) {
        return regexes.computeIfAbsent(ignoreCase + source, _ -> SearchRegex.of(source, ignoreCase));
    }

    /** Compiles a regular expression of a directive. */
    SearchRegex regex(NginxDirective directive, String source, boolean ignoreCase) {
        return regex(source, ignoreCase).orElseThrow(() -> unmatchable(directive));
    }

    static UntranslatableException unmatchable(NginxDirective directive) {
        return new UntranslatableException(
                directive, "Write the regular expression in Java's syntax, with at most 4096 characters.");
    }
}
