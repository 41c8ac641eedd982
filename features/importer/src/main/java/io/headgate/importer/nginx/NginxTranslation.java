package io.headgate.importer.nginx;

import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.source.OutsideLinks;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the servers of one http or stream block share. Confined to one import. */
final class NginxTranslation {
    /** The argument of an http or stream block that the file only implies. */
    static final String IMPLIED = "implied";

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)");

    /** Directives whose arguments have no effect on the output. */
    private static final Pattern CACHING_OR_LOGGING =
            Pattern.compile("\\w+_(cache\\w*|no_cache)|access_log|log_format");

    final OutputConfig output;
    final NginxScope top;
    final NginxPools pools;
    final NginxLimits limits;
    final NginxAccess access = new NginxAccess();

    private final Path prefix;
    private final Map<String, Optional<String>> outsideLinks = new HashMap<>();
    private final Map<String, NginxDirective> tables = new HashMap<>();
    private final Set<String> readVariables = new HashSet<>(Set.of("$args", "$limit_rate"));
    private final Map<String, Optional<SearchRegex>> regexes = new HashMap<>();

    /** @param prefix absolute; the directory of nginx.conf */
    NginxTranslation(OutputConfig output, NginxScope top, Path prefix) {
        this.output = output;
        this.top = top;
        this.prefix = prefix;
        pools = new NginxPools(output, top, this::file);
        limits = new NginxLimits(output, top);
        Stream.concat(top.own("map").stream(), top.own("geo").stream())
                .forEach(table -> tables.put(table.lastArg().replace("$", "").toLowerCase(Locale.ROOT), table));
        top.block()
                .descendants()
                .filter(directive ->
                        !CACHING_OR_LOGGING.matcher(directive.name()).matches())
                .flatMap(directive ->
                        directive.args().stream().skip(directive.name().equals("set") ? 1 : 0))
                .flatMap(argument -> VARIABLE.matcher(argument).results())
                .forEach(variable -> readVariables.add("$" + variable.group(1).toLowerCase(Locale.ROOT)));
    }

    /** Whether the value of a variable, given with its dollar sign, may have an effect on the output. */
    boolean isRead(String variable) {
        return readVariables.contains(variable.toLowerCase(Locale.ROOT));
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

    /** Compiles a regular expression of a directive. */
    SearchRegex regex(NginxDirective directive, String source, boolean ignoreCase) {
        return regexes.computeIfAbsent(ignoreCase + source, _ -> SearchRegex.of(source, ignoreCase))
                .orElseThrow(() -> unmatchable(directive));
    }

    static UntranslatableException unmatchable(NginxDirective directive) {
        return new UntranslatableException(
                directive, "Write the regular expression in Java's syntax, with at most 512 characters.");
    }
}
