package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.otel.OtelPipeline;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxyLexer;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.output.TraceSampling;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Translates {@code filter opentelemetry} and the file that it names. That file builds a tree of spans from HAProxy's
 * events. Headgate's tree is fixed, so the root gives the request's span its name, and all spans give it their
 * attributes. Confined to one import.
 */
final class OtelFilters {

    /** The part of the state of a request that {@link RequestBranch#obscure} marks if a file is missing. */
    static final String VARIABLES = "variables";

    private static final Pattern CONSTANT = Pattern.compile("(str|int|bool|env)\\([^()]*\\)|fe_name");

    /**
     * The parts of a filter's file that are in use.
     *
     * @param lines those of its scopes that Headgate may translate
     */
    private record Filter(HaproxySection settings, List<HaproxyDirective> lines, Optional<TraceSampling> sampler) {}

    private final HaproxyFile file;
    private final OutputTracing output;
    private final OtelPipeline pipeline;
    private final Map<HaproxyDirective, Optional<Filter>> filters = new HashMap<>();

    OtelFilters(HaproxyFile file, OutputConfig output) {
        this.file = file;
        this.output = output.tracing();
        pipeline = new OtelPipeline(file.ledger(), file.directory(), output.tracing());
    }

    /** Applies the filters of a proxy to the requests that enter it. */
    void apply(HaproxySection proxy, RequestBranch branch) {
        for (HaproxyDirective line : proxy.all("filter opentelemetry")) {
            Optional<Filter> filter = filters.computeIfAbsent(line, this::read);
            if (filter.isEmpty()) {
                branch.obscure(VARIABLES);
            } else if (isOn(filter.get().settings(), "disabled")) {
                line.entry().unnecessary("The filter is disabled.");
            } else {
                filter.get().lines().forEach(each -> assign(each, branch));
                if (!proxy.isHttp()) {
                    line.entry().unsupported("Headgate traces only HTTP requests.");
                } else if (branch.isTraced()) {
                    line.entry().unsupported("Another filter traces these requests, and a request has one span.");
                } else {
                    filter.get()
                            .sampler()
                            .ifPresent(sampler -> branch.trace(route(line, filter.get(), sampler, branch)));
                }
            }
        }
    }

    private static boolean isOn(HaproxySection settings, String option) {
        return settings.use("option " + option).isPresent();
    }

    private Optional<Filter> read(HaproxyDirective filter) {
        List<String> words = filter.words();
        int config = words.indexOf("config");
        if (config < 0) {
            throw filter.error("opentelemetry needs config FILE");
        }
        String id = words.contains("id") ? filter.word(words.indexOf("id") + 1) : "otel-filter";
        String name = words.size() > config + 2 && !filter.word(config + 2).equals("id") ? filter.word(config + 2) : id;
        Optional<Path> found = find(filter, config + 1);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        List<HaproxySection> sections = parse(found.get(), name, filter);
        HaproxySection settings = sections.stream()
                .filter(section -> section.kind().equals("otel-instrumentation"))
                .findFirst()
                .orElseThrow(() -> filter.error(found.get() + " has no otel-instrumentation in [" + name + "]"));
        List<HaproxyDirective> lines = new ArrayList<>();
        boolean isEnabled = !isOn(settings, "disabled");
        for (HaproxySection section : sections) {
            section.header().entry().translated();
            if (isEnabled && section.kind().equals("otel-scope")) {
                lines.addAll(scope(section, settings, sections));
            }
        }
        HaproxyDirective yaml =
                settings.use("config").orElseThrow(() -> settings.header().error("config is missing"));
        Optional<TraceSampling> sampler = Optional.empty();
        if (isEnabled && lines.stream().anyMatch(line -> line.is("span"))) {
            sampler = find(yaml, 1)
                    .flatMap(path -> pipeline.read(
                            path,
                            file.files().include(path, yaml.entry().at(), 2),
                            yaml.words().size() > 2 ? yaml.word(2) : "default",
                            yaml.entry()));
        }
        if (isEnabled && sampler.isEmpty()) {
            filter.entry()
                    .unsupported("No spans that Headgate can export come from it, so its requests are not traced.");
        }
        sections.stream()
                .flatMap(section -> section.directives().stream())
                .forEach(line -> line.entry().unnecessary("No span of Headgate depends on it."));
        return Optional.of(new Filter(settings, lines, sampler));
    }

    private Optional<Path> find(HaproxyDirective line, int word) {
        Optional<Path> found = file.find(line.word(word), line);
        if (found.isEmpty()) {
            line.entry()
                    .unsupported(line.word(word) + " does not exist on this machine. Copy it here and import again.");
        }
        return found;
    }

    /** Returns the sections below {@code [name]} or before any name. Other filters' stay out of the report. */
    private List<HaproxySection> parse(Path path, String name, HaproxyDirective filter) {
        List<HaproxySection> sections = new ArrayList<>();
        boolean isSelected = true;
        int number = 0;
        for (String text :
                file.files().include(path, filter.entry().at(), 1).lines().toList()) {
            var at = new SourceLine(path.toString(), ++number);
            var lexer =
                    new HaproxyLexer(text, at, file.environment(), file.files().unsetVariables());
            if (!lexer.words().isEmpty() && lexer.words().getFirst().startsWith("[")) {
                isSelected = lexer.words().getFirst().equals("[" + name + "]");
            } else if (!lexer.words().isEmpty() && isSelected) {
                var line = new HaproxyDirective(lexer.words(), file.ledger().enter(at, lexer.text()));
                lexer.variables()
                        .forEach(each -> line.entry().differs(HaproxyParser.environmentNote(each, file.environment())));
                if (line.word(0).matches("otel-(instrumentation|scope|group)")) {
                    sections.add(new HaproxySection(line, List.of()));
                } else if (sections.isEmpty()) {
                    throw line.error(
                            "outside a section (expected: otel-instrumentation, otel-scope or otel-group first)");
                } else {
                    sections.getLast().add(line);
                }
            }
        }
        return sections;
    }

    private static boolean lists(HaproxySection section, String keyword, HaproxySection member) {
        return section.all(keyword).stream().anyMatch(line -> line.wordsFrom(1).contains(member.name()));
    }

    private static boolean hasCondition(HaproxyDirective line) {
        return line.words().contains("if") || line.words().contains("unless");
    }

    /** Reports the lines of a scope that have no equivalent, and returns the others. */
    private static List<HaproxyDirective> scope(
            HaproxySection scope, HaproxySection settings, List<HaproxySection> all) {
        boolean isListed = lists(settings, "scopes", scope);
        if (!isListed
                && all.stream().noneMatch(group -> lists(settings, "groups", group) && lists(group, "scopes", scope))) {
            return List.of();
        }
        boolean alwaysRuns = isListed && scope.all("otel-event").stream().anyMatch(event -> !hasCondition(event));
        List<HaproxyDirective> lines = new ArrayList<>();
        for (HaproxyDirective line : scope.directives()) {
            Ledger.Entry entry = line.entry();
            switch (line.word(0)) {
                case "span", "extract", "inject", "set-var", "set-var-ctx", "unset-var" -> lines.add(line);
                case "attribute" -> {
                    if (alwaysRuns && !hasCondition(line)) {
                        lines.add(line);
                    } else {
                        entry.unsupported("An attribute cannot depend on a condition or a rule.");
                    }
                }
                case "otel-event" -> {
                    if (hasCondition(line)) {
                        entry.differs("Headgate traces the requests that do not meet the condition too.");
                    }
                }
                case "finish", "acl", "idle-timeout" -> {}
                case "otel-stop" -> entry.unsupported("Give those requests a route with tracing: false.");
                case "status" -> entry.differs("Headgate sets the status of a span by that of the response.");
                case "instrument", "log-record" -> entry.unsupported(OtelPipeline.ONLY_TRACES);
                default -> entry.unsupported("Headgate's spans have no events, links or baggage of your own.");
            }
        }
        return Collections.unmodifiableList(lines);
    }

    /** Marks a variable that the filter sets as unknown, so that a restriction which tests it is not dropped. */
    private static void assign(HaproxyDirective line, RequestBranch branch) {
        if (line.is("set-var-ctx") && line.words().size() == 4 && line.word(3).matches("(trace|span)-id")) {
            line.entry().differs("The id is that of the request's span, whichever span or context this names.");
            branch.setVariable(line.word(1), FetchedSample.variable(line.word(3)));
        } else if (line.word(0).matches("set-var(-ctx)?|unset-var")) {
            line.entry().unsupported("Of the filter's variables, Headgate has only the ids of the trace and the span.");
            (line.is("unset-var") ? line.wordsFrom(1) : List.of(line.word(1)))
                    .forEach(name -> branch.setVariable(name, SampleExpressions.unavailable(name)));
        }
    }

    private OutputMap route(HaproxyDirective source, Filter filter, TraceSampling sampler, RequestBranch branch) {
        source.entry().differs(OutputTracing.OWN_SPANS);
        boolean continues = usesTraceparent(filter, "extract");
        if (!usesTraceparent(filter, "inject")) {
            source.entry().differs(OutputTracing.PROPAGATES);
        }
        TraceSampling sampling = sampler;
        Optional<HaproxyDirective> limit = filter.settings().use("rate-limit");
        if (limit.isPresent()) {
            TraceSampling share =
                    TraceSampling.ofPercent(limit.get().word(1), limit.get().entry());
            sampling = sampler.after(share);
            if (continues && sampler.followsParent() && !share.equals(TraceSampling.ALL)) {
                limit.get().entry().differs("The limit does not apply to a request whose parent is sampled.");
            }
        }
        Optional<HaproxyDirective> required = filter.settings().use("option require-context");
        if (required.isPresent()) {
            required.get()
                    .entry()
                    .differs("A request is sampled if its parent is. The others start an unsampled trace.");
            sampling = TraceSampling.NONE.followingParent();
        }
        OutputMap route = output.route(sampling, continues, source.entry());
        List<HaproxyDirective> spans =
                filter.lines().stream().filter(line -> line.is("span")).toList();
        HaproxyDirective root = spans.stream()
                .filter(span -> span.wordsFrom(2).contains("root"))
                .findFirst()
                .orElse(spans.getFirst());
        OutputTracing.nameSpans(route, ValueTemplate.literal(root.word(1)), root.entry());
        spans.stream()
                .filter(span -> !span.word(1).equals(root.word(1)))
                .forEach(span ->
                        span.entry().differs("Headgate has no such span. Its fixed attributes go to the request's."));
        filter.lines().stream().filter(line -> line.is("attribute")).forEach(line -> addAttribute(route, line, branch));
        return route;
    }

    /** Returns whether a context has the standard headers, for which its name must start with a hyphen. */
    private static boolean usesTraceparent(Filter filter, String keyword) {
        boolean isStandard = false;
        for (HaproxyDirective line : filter.lines()) {
            if (!line.is(keyword)
                    || (line.words().contains("use-vars") && !line.words().contains("use-headers"))) {
                continue;
            }
            if (line.word(1).startsWith("-")) {
                line.entry().translated();
                isStandard = true;
            } else {
                line.entry().unsupported("Headgate reads and sends traceparent only without a prefix.");
            }
        }
        return isStandard;
    }

    private void addAttribute(OutputMap route, HaproxyDirective line, RequestBranch branch) {
        var samples = new SampleExpressions(file, branch, line);
        ValueTemplate value = ValueTemplate.EMPTY;
        for (String sample : line.wordsFrom(2)) {
            value = value.plus(
                    CONSTANT.matcher(sample).matches()
                            ? samples.sample(sample).template().orElse(ValueTemplate.variable(sample))
                            : ValueTemplate.variable(sample));
        }
        OutputTracing.addAttribute(route, line.word(1), value, line.entry());
    }
}
