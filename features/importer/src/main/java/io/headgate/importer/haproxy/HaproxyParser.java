package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.syntax.FallbackBackends;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxyLexer;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.SourceFiles;
import io.headgate.importer.source.SourceLine;
import io.headgate.importer.source.UnsetVariables;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the sections of a configuration, and evaluates its conditional blocks. Used for one file. */
final class HaproxyParser {
    private static final Set<String> PROXIES = Set.of("frontend", "backend", "listen");
    private static final Pattern SECTION = Pattern.compile("global|defaults|frontend|backend|listen|userlist|peers"
            + "|resolvers|mailers|program|http-errors|ring|cache|log-forward|fcgi-app|crt-store|traces|acme");
    private static final Pattern PREDICATE = Pattern.compile("(!?)(\\w+)(?:\\(([^,()]*)(?:,([^,()]*))?\\))?");

    private static final Pattern NEEDS_HTTP =
            Pattern.compile("http-(request|response)|redirect|forwardfor|path(_\\w+)?|(req\\.)?hdr\\w*\\(.*");

    /** Matches the start of a line whose rest may be a credential. */
    private static final Pattern BEFORE_SECRET = Pattern.compile("(\\bstats\\s+auth|password|dynamic-cookie-key"
            + "|(?i:authorization)|send\\s+\"?(?i:auth)\\\\?|setenv\\s+\\S+)\\s.*");

    /** Matches the start of a line that could restrict or hide less with an empty variable anywhere in it. */
    private static final Pattern NEEDS_VARIABLES = Pattern.compile("(bind|(default-)?server(-template)?|acl|use_backend"
            + "|default_backend|(pre)?setenv|stats (uri|scope)|(req|rsp)i?(del|rep|deny|tarpit)"
            + "|(http|tcp)-\\S+ (\\w+ )?(del-header|replace-\\w+|set-(path|pathq|uri|query|src|var\\S+)|track-sc.)) ");

    /** The state of an {@code .if} block. */
    private enum Block {
        ACTIVE,
        SEARCHING,
        DONE
    }

    private final Ledger ledger;
    private final UnsetVariables unset;
    private final Map<String, String> environment;
    private final List<HaproxySection> sections = new ArrayList<>();
    private final List<HaproxySection> defaultsSections = new ArrayList<>();
    private final Deque<Block> blocks = new ArrayDeque<>();
    private @Nullable HaproxySection global;
    private @Nullable HaproxySection current;

    private HaproxyParser(Ledger ledger, Map<String, String> environment, UnsetVariables unset) {
        this.unset = unset;
        this.ledger = ledger;
        this.environment = new HashMap<>(environment);
        this.environment.putAll(TrafficLogs.FORMATS);
    }

    static HaproxyFile parse(
            Path file, SourceFiles files, Ledger ledger, Map<String, String> environment, OutputConfig output) {
        var parser = new HaproxyParser(ledger, environment, files.unsetVariables());
        String text = files.read(file);
        parser.unset.avoid(text + " " + environment.values());
        int number = 0;
        for (String line : text.lines().toList()) {
            parser.line(line, new SourceLine(file.toString(), ++number));
        }
        if (!parser.blocks.isEmpty()) {
            throw new SourceException(new SourceLine(file.toString(), number), ".endif is missing");
        }
        if (parser.sections.isEmpty()) {
            throw new SourceException(file + " has no sections (expected: frontend or listen)");
        }
        parser.assumeHttpInFragment();
        FallbackBackends.merge(parser.sections);
        HaproxySection global = Objects.requireNonNullElse(
                parser.global, new HaproxySection(parser.sections.getFirst().header(), List.of()));
        return new HaproxyFile(
                global,
                parser.sections,
                parser.sections.stream()
                        .filter(section -> section.kind().matches("backend|listen"))
                        .collect(Collectors.groupingBy(HaproxySection::name)),
                parser.environment,
                file.toAbsolutePath().normalize().resolveSibling(""),
                files,
                ledger,
                new SampleMaps(output),
                StickCounters.rules(parser.sections),
                new HashMap<>(),
                new HashMap<>());
    }

    /** Documentation often shows only a frontend and a backend, for a file whose defaults have {@code mode http}. */
    private void assumeHttpInFragment() {
        List<HaproxyDirective> lines = sections.stream()
                .flatMap(section -> section.directives().stream())
                .toList();
        if (sections.stream().anyMatch(section -> section.kind().equals("defaults"))
                || lines.stream().flatMap(line -> line.words().stream()).noneMatch(NEEDS_HTTP.asMatchPredicate())) {
            return;
        }
        for (HaproxySection section : sections) {
            if (PROXIES.contains(section.kind()) && section.all("mode").isEmpty()) {
                section.header().entry().differs("The file has no defaults, so mode http is assumed.");
                section.add(new HaproxyDirective(
                        List.of("mode", "http"), section.header().entry()));
            }
        }
    }

    private void line(String text, SourceLine at) {
        var lexer = new HaproxyLexer(text, at, environment, unset);
        if (lexer.words().isEmpty()) {
            return;
        }
        Ledger.Entry entry =
                ledger.enter(at, BEFORE_SECRET.matcher(lexer.text()).replaceFirst("$1 ..."));
        var directive = new HaproxyDirective(lexer.words(), entry);
        if (directive.word(0).startsWith(".")) {
            conditional(directive);
        } else if (!isActive()) {
            entry.unnecessary("Its .if block is not active.");
            return;
        } else if (SECTION.matcher(directive.word(0)).matches()) {
            begin(directive);
        } else {
            requireVariables(directive, lexer);
            lexer.deferred().forEach(entry::differs);
            add(directive);
        }
        lexer.defaulted()
                .forEach(name -> entry.differs("$" + name + " is not set, so the output has its default. If HAProxy"
                        + " runs with it, set it and import again."));
        if (!directive.word(0).startsWith("log")) {
            lexer.variables().forEach(name -> entry.differs(environmentNote(name, environment)));
        }
    }

    /** An empty address would bind everywhere, and an empty pattern would remove a restriction. */
    private static void requireVariables(HaproxyDirective directive, HaproxyLexer lexer) {
        int start = NEEDS_VARIABLES
                        .matcher(String.join(" ", directive.words()) + " ")
                        .lookingAt()
                ? 0
                : Math.max(directive.words().indexOf("if"), directive.words().indexOf("unless"));
        Optional<String> name = start < 0 ? Optional.empty() : lexer.unsetVariableFrom(start);
        if (name.isPresent()) {
            throw directive.error("$" + name.get() + " is not set. Give it HAProxy's value and import again.");
        }
    }

    /** Returns the report's message for a directive that depends on an environment variable. */
    static String environmentNote(String name, Map<String, String> environment) {
        return environment.containsKey(name)
                ? "The output is for the current value of $" + name + "."
                : "$" + name + " is not set. If HAProxy runs with it, set it and import again.";
    }

    private boolean isActive() {
        return blocks.stream().allMatch(block -> block == Block.ACTIVE);
    }

    private void begin(HaproxyDirective header) {
        if (header.is("global") && global != null) {
            header.entry().translated();
            current = global;
            return;
        }
        var section = new HaproxySection(header, defaults(header));
        sections.add(section);
        current = section;
        if (header.is("global")) {
            global = section;
        } else if (header.is("defaults")) {
            defaultsSections.add(section);
        } else if ((header.is("listen") || header.is("frontend"))
                && header.words().size() == 3) {
            // Before version 1.6, the address followed the name.
            section.add(new HaproxyDirective(List.of("bind", header.word(2)), header.entry()));
        }
    }

    private List<HaproxyDirective> defaults(HaproxyDirective header) {
        int from = header.words().indexOf("from");
        if (from < 0 && !PROXIES.contains(header.word(0))) {
            return List.of();
        }
        Optional<HaproxySection> defaults = defaultsSections.reversed().stream()
                .filter(section -> from < 0 || section.name().equals(header.word(from + 1)))
                .findFirst();
        if (from >= 0 && defaults.isEmpty()) {
            throw header.error("no defaults section before this line is named " + header.word(from + 1));
        }
        return defaults.map(HaproxySection::directives).orElse(List.of());
    }

    private void add(HaproxyDirective directive) {
        if (current == null) {
            throw directive.error("outside a section (expected: global, defaults, frontend, backend or listen first)");
        }
        current.add(
                directive.is("dispatch") && current.all("server").isEmpty()
                        ? new HaproxyDirective(List.of("server", "dispatch", directive.word(1)), directive.entry())
                        : directive);
        switch (directive.word(0)) {
            case "setenv" -> environment.put(directive.word(1), directive.word(2));
            case "presetenv" -> environment.putIfAbsent(directive.word(1), directive.word(2));
            case "unsetenv" -> directive.wordsFrom(1).forEach(environment::remove);
            case "resetenv" -> environment.keySet().retainAll(directive.wordsFrom(1));
            default -> {
                return;
            }
        }
        directive.entry().translated();
    }

    private void conditional(HaproxyDirective directive) {
        String keyword = directive.word(0);
        directive.entry().translated();
        if (keyword.equals(".if")) {
            blocks.push(!isActive() ? Block.DONE : holds(directive) ? Block.ACTIVE : Block.SEARCHING);
        } else if (keyword.matches("\\.(elif|else|endif)")) {
            if (blocks.isEmpty()) {
                throw directive.error("there is no .if before it");
            }
            Block block = blocks.pop();
            if (!keyword.equals(".endif")) {
                boolean begins = block == Block.SEARCHING && (keyword.equals(".else") || holds(directive));
                blocks.push(begins ? Block.ACTIVE : block == Block.SEARCHING ? Block.SEARCHING : Block.DONE);
            }
        }
    }

    private boolean holds(HaproxyDirective directive) {
        return Stream.of(String.join("", directive.wordsFrom(1)).split("\\|\\|", -1))
                .anyMatch(terms -> Stream.of(terms.split("&&", -1)).allMatch(term -> holds(term, directive)));
    }

    /** Tests of HAProxy's version and features are evaluated for a current build with OpenSSL and all features. */
    private boolean holds(String term, HaproxyDirective directive) {
        if (term.matches("[0-9]*")) {
            return !term.matches("0*");
        }
        Matcher predicate = PREDICATE.matcher(term);
        boolean value = switch (predicate.matches() ? predicate.group(2) : "") {
            case "defined" -> {
                directive.entry().differs(environmentNote(predicate.group(3), environment));
                yield environment.containsKey(predicate.group(3));
            }
            case "streq" -> Objects.equals(predicate.group(3), predicate.group(4));
            case "strneq" -> !Objects.equals(predicate.group(3), predicate.group(4));
            case "ssllib_name_startswith" -> "OpenSSL".startsWith(String.valueOf(predicate.group(3)));
            case "version_atleast", "openssl_version_atleast", "feature" -> true;
            case "version_before", "openssl_version_before" -> false;
            default -> throw directive.error("cannot evaluate " + term + ". Keep only the lines that apply.");
        };
        return value == predicate.group(1).isEmpty();
    }
}
