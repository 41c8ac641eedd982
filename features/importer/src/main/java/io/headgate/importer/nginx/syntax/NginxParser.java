package io.headgate.importer.nginx.syntax;

import io.headgate.configuration.template.MapFile;
import io.headgate.importer.nginx.syntax.NginxTokenizer.End;
import io.headgate.importer.nginx.syntax.NginxTokenizer.Statement;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.SourceFiles;
import io.headgate.importer.source.SourceLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses a file into directives, and enters each in the ledger. An {@code include} is replaced by the directives of its
 * files. It remains in the tree only if its file is missing. Confined to one import.
 */
public final class NginxParser {
    /** Keeps the recursion over blocks within the stack. */
    private static final int MAX_BLOCK_DEPTH = 64;

    /** Blocks whose lines are data. They share the block's entry in the ledger. */
    private static final Set<String> TABLES = Set.of("map", "geo", "types", "split_clients", "charset_map");

    private static final String NO_MATCH = "No file on this machine matches the pattern, so nothing is included.";

    /**
     * Where a statement is.
     *
     * @param parent the name of the enclosing block, which may be in an including file; empty at the top level
     * @param shared the entry that its directive shares; null if it gets its own
     */
    private record Nesting(int includes, int blocks, String parent, Ledger.@Nullable Entry shared) {}

    private final SourceFiles files;
    private final Ledger ledger;
    private final Path file;
    private final IncludeResolver resolver;
    private final List<NginxDirective> missing = new ArrayList<>();

    /** The files that the table being read has included. */
    private final List<IncludedRows> includedRows = new ArrayList<>();

    /** The number of directives since the last block began. */
    private int rowCount;

    private boolean isInGeo;

    public NginxParser(Path file, SourceFiles files, Ledger ledger) {
        this.files = files;
        this.ledger = ledger;
        this.file = file;
        resolver = new IncludeResolver(file, files);
    }

    /** Returns the directory of nginx.conf, where relative names of files start. */
    public Path prefix() {
        return resolver.prefix();
    }

    /** Returns the includes for which {@link #parse} has found no file. */
    public List<NginxDirective> missingIncludes() {
        return List.copyOf(missing);
    }

    /**
     * Returns the top-level directives.
     *
     * @throws SourceException if a file cannot be read or has a syntax error
     */
    public List<NginxDirective> parse() {
        List<NginxDirective> top =
                block(new NginxTokenizer(file.toString(), files.read(file)), null, new Nesting(0, 0, "", null));
        if (top.stream().anyMatch(directive -> directive.name().matches("http|stream"))) {
            // Nothing outside these blocks restricts their servers.
            Predicate<NginxDirective> isPattern = it -> it.name().equals("include") && SourceFiles.isGlob(it.arg(0));
            top.stream().filter(isPattern).forEach(include -> include.entry().differs(NO_MATCH));
            top.removeIf(isPattern);
        }
        return top;
    }

    /** @param opened the statement that opened the block; null for a whole file */
    private List<NginxDirective> block(NginxTokenizer tokens, @Nullable Statement opened, Nesting nesting) {
        List<NginxDirective> directives = new ArrayList<>();
        Statement statement = tokens.next();
        for (; !statement.words().isEmpty(); statement = tokens.next()) {
            NginxDirective directive = directive(tokens, statement, nesting);
            if (directive.name().equals("include")) {
                directives.addAll(include(directive, statement.at(), nesting));
            } else {
                directives.add(directive);
                rowCount++;
            }
        }
        if (opened == null && statement.end() == End.CLOSE_BRACE) {
            throw new SourceException(statement.at(), "unexpected \"}\"");
        }
        if (opened != null && statement.end() == End.END_OF_FILE) {
            throw new SourceException(opened.at(), "the " + opened.words().getFirst() + " block is not closed");
        }
        return directives;
    }

    private NginxDirective directive(NginxTokenizer tokens, Statement statement, Nesting nesting) {
        String name = statement.words().getFirst();
        Ledger.Entry shared = nesting.shared();
        Ledger.Entry entry = shared == null
                ? ledger.enter(statement.at(), shown(withoutSecrets(statement.words(), nesting.parent())))
                : shared;
        List<NginxDirective> children = List.of();
        if (statement.end() == End.OPEN_BRACE && name.endsWith("_by_lua_block")) {
            tokens.skipLua(statement.at());
        } else if (statement.end() == End.OPEN_BRACE) {
            if (nesting.blocks() == MAX_BLOCK_DEPTH) {
                throw new SourceException(statement.at(), "blocks are nested more than " + MAX_BLOCK_DEPTH + " deep");
            }
            var inner =
                    new Nesting(nesting.includes(), nesting.blocks() + 1, name, TABLES.contains(name) ? entry : shared);
            includedRows.clear();
            rowCount = 0;
            isInGeo = name.equals("geo");
            children = block(tokens, statement, inner);
        } else if (name.equals("opentelemetry_config") && statement.words().size() == 2) {
            children = resolver.find(statement.words().getLast(), entry).stream()
                    .flatMap(path ->
                            TomlSettings.parse(path.toString(), files.include(path, statement.at(), 1), ledger)
                                    .stream())
                    .toList();
        }
        var directive = new NginxDirective(
                name, statement.words().subList(1, statement.words().size()), children, entry);
        if (statement.end() == End.OPEN_BRACE && TABLES.contains(name)) {
            directive.setIncludedRows(includedRows);
        }
        return directive;
    }

    /** Removes the credentials for a collector of traces. */
    private static List<String> withoutSecrets(List<String> words, String parent) {
        String name = words.getFirst();
        if (words.size() < 2) {
            return words;
        } else if (name.equals("env")) {
            return List.of(name, words.get(1).replaceFirst("(?s)^(OTEL_\\w+=).*", "$1..."));
        } else if (name.equals("header") && parent.equals("otel_exporter")) {
            return List.of(name, words.get(1).replaceFirst("(?s)[:= ].*", ""), "...");
        }
        return name.matches("(opentelemetry_otlp_traces_)?endpoint")
                ? List.of(name, OutputTracing.withoutCredentials(words.get(1)))
                : words;
    }

    private static String shown(List<String> words) {
        // Keys can be written inline, as in external_account_key.
        boolean hasKey = words.getFirst().endsWith("_key");
        return words.stream()
                .map(word -> hasKey && word.startsWith("data:") ? "data:..." : word)
                .map(word -> word.isEmpty() || word.contains(" ") ? '"' + word + '"' : word)
                .collect(Collectors.joining(" "));
    }

    private List<NginxDirective> include(NginxDirective include, SourceLine at, Nesting nesting) {
        String pattern = include.arg(0);
        if (include.args().size() > 1) {
            throw include.invalid("too many arguments. Is a semicolon missing?");
        }
        if (StockFiles.loadsModules(pattern) && nesting.blocks() == 0) {
            include.entry().unnecessary("Its files only load nginx's modules.");
            return List.of();
        }
        List<Path> found = resolver.find(pattern, include.entry());
        List<NginxDirective> directives = new ArrayList<>();
        for (Path path : found) {
            int depth = nesting.includes() + 1;
            String text = files.include(path, at, depth);
            List<NginxDirective> included = block(
                    new NginxTokenizer(path.toString(), text),
                    null,
                    new Nesting(depth, nesting.blocks(), nesting.parent(), nesting.shared()));
            if (nesting.shared() != null) {
                includedRows.add(new IncludedRows(
                        path.toAbsolutePath().normalize(), pattern, included, isMapFile(text, included), rowCount));
            } else if (!included.isEmpty() && included.stream().allMatch(NginxParser::isListItem)) {
                include.entry().differs(SourceFiles.copied(path));
            }
            directives.addAll(included);
        }
        if (nesting.shared() == null && !found.isEmpty() && directives.isEmpty()) {
            include.entry().differs("It includes no directives now, and later changes have no effect.");
        }
        if (found.isEmpty() && SourceFiles.isGlob(pattern)) {
            missing.add(include);
            if (mayRestrict(pattern, nesting.parent()) && resolver.mayMatchElsewhere(pattern)) {
                return List.of(include);
            }
            include.entry().differs(NO_MATCH);
            return List.of();
        }
        if (found.isEmpty()) {
            Optional<String> stock = StockFiles.text(pattern);
            if (stock.isEmpty()) {
                missing.add(include);
                return List.of(include);
            }
            directives.addAll(
                    block(new NginxTokenizer(pattern, stock.get()), null, new Nesting(0, 0, "", include.entry())));
        }
        if (nesting.shared() == null) {
            include.use();
        }
        return Collections.unmodifiableList(directives);
    }

    /** Whether the files of a pattern could restrict access to the servers that the import has. */
    private static boolean mayRestrict(String pattern, String parent) {
        return switch (parent) {
            case "server", "location", "if", "limit_except", "map", "geo" -> true;
            case "", "http", "stream" -> !IncludeResolver.namesSites(pattern);
            default -> false;
        };
    }

    private boolean isMapFile(String text, List<NginxDirective> rows) {
        return rows.stream().allMatch(row -> row.args().size() == 1)
                && MapFile.hasEntries(
                        text,
                        isInGeo,
                        rows.stream()
                                .map(row -> Map.entry(
                                        row.name().substring(row.name().startsWith("\\") ? 1 : 0), row.arg(0)))
                                .toList());
    }

    /** Whether a directive belongs to a list that scripts often maintain: clients, proxies, endpoints or redirects. */
    private static boolean isListItem(NginxDirective directive) {
        return switch (directive.name()) {
            case "allow", "deny", "set_real_ip_from", "real_ip_header", "real_ip_recursive" -> true;
            case "server" -> !directive.args().isEmpty();
            case "rewrite" ->
                directive.args().contains("permanent") || directive.args().contains("redirect");
            default -> false;
        };
    }
}
