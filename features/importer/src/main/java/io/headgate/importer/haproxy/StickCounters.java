package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Negation;
import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.haproxy.AclCondition.ValueTest;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.Units;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.Ledger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Translates the counters of stick tables. A rule that rejects the requests above a rate or a number of connections
 * becomes a limit on the routes that it applies to, and a flag in {@code gpc0} that a rate sets becomes a ban.
 *
 * @param line the directive that uses a counter
 */
record StickCounters(HaproxyFile file, RequestBranch branch, HaproxyDirective line) {
    /** Fetches such as {@code sc_http_req_rate}, {@code sc0_conn_cur} and {@code src_get_gpc0}. */
    static final Pattern FETCH = Pattern.compile(
            "(?:sc([0-2]?)|src|table)_((?:http_req|http_err|http_fail|conn|sess|gpc0)_rate|conn_cur|(?:get|inc)_gpc0)");

    /**
     * The requests that a limit allows for each connection of the source's. It covers a page with its resources, and is
     * the number of concurrent HTTP/2 streams that HAProxy allows by default.
     */
    static final int REQUESTS_PER_CONNECTION = 100;

    static final int MAX_BURST = 10_000_000;
    private static final int MAX_CONCURRENCY = 1_000_000;
    private static final int COUNTERS = 3;
    private static final Duration MAX_PERIOD = Duration.ofDays(30);
    private static final Duration MAX_BAN = Duration.ofHours(24);
    private static final Pattern INCREMENT = Pattern.compile("inc[-_]gpc0");

    /** The usual ones of the client errors that {@code http_err_rate} counts. */
    private static final List<Integer> CLIENT_ERRORS = List.of(400, 401, 403, 404, 405, 406, 409, 410, 413, 415, 422);

    private static final List<Integer> SERVER_ERRORS = List.of(500, 502, 503, 504);

    /** Returns the rules that feed counters, or none if no rule reads one. */
    static List<ProxyRule> rules(List<HaproxySection> sections) {
        if (sections.stream()
                .flatMap(section -> section.ownDirectives().stream())
                .flatMap(line -> line.words().stream())
                .noneMatch(FETCH.asPredicate())) {
            return List.of();
        }
        return sections.stream()
                .filter(section -> section.kind().matches("frontend|backend|listen"))
                .flatMap(section -> ProxyRule.ofSets(
                        section,
                        "tcp-request connection",
                        "tcp-request session",
                        "tcp-request content",
                        "http-request",
                        "http-response")
                        .stream())
                .filter(rule -> isTracker(rule) || rule.wordsRead().anyMatch(INCREMENT.asPredicate()))
                .toList();
    }

    static boolean isTracker(ProxyRule rule) {
        return rule.action().word(0).startsWith("track-sc");
    }

    static String tableOf(ProxyRule tracker) {
        return tracker.action().words().size() > 3
                ? tracker.action().word(3)
                : tracker.section().name();
    }

    /** Returns the key of {@code track-sc0 KEY [table NAME]}. */
    FetchedSample key(ProxyRule tracker) {
        String expression = tracker.action().word(1);
        Matcher hashed = Pattern.compile("(base|url)32(\\+src)?").matcher(expression);
        var samples = new SampleExpressions(file, branch, line);
        if (!hashed.matches()) {
            return samples.sample(expression);
        }
        ValueTemplate url = ValueTemplate.variable("authority")
                .plus(ValueTemplate.variable(hashed.group(1).equals("url") ? "uri" : "path"));
        return (hashed.group(2) == null
                        ? Optional.of(url)
                        : branch.source().template().map(source -> url.plus(" ").plus(source)))
                .<FetchedSample>map(FetchedSample.Text::new)
                .orElse(SampleExpressions.unavailable(expression));
    }

    /** Applies a rule that tracks a key. Of several rules for one counter, the first that has a key counts. */
    void track(ProxyRule tracker, FetchedSample key) {
        String counter = tracker.action().word(0);
        FetchedSample earlier = branch.variable(counter).orElse(new FetchedSample.Absent());
        if (earlier instanceof FetchedSample.Absent) {
            branch.setVariable(counter, key);
            branch.setVariable(counter + " table", FetchedSample.constant(tableOf(tracker)));
        } else if (earlier instanceof FetchedSample.Part part && mayBeMissing(part)) {
            Optional<ValueTemplate> either = keyText(earlier)
                    .flatMap(first ->
                            keyText(key).map(second -> file.maps().unlessEmpty("tracked", first, first, second)));
            branch.setVariable(
                    counter,
                    either.filter(_ -> tableOf(tracker).equals(table(counter)))
                            .map(StickCounters::ofMap)
                            .orElse(SampleExpressions.unavailable("a counter with several keys")));
        }
    }

    private boolean mayBeMissing(FetchedSample.Part key) {
        return switch (key.subject()) {
            case VARIABLE -> true;
            case HEADER, HEADER_ITEM, COOKIE, PARAMETER ->
                !branch.facts()
                        .simplify(AclCondition.test(key.subject(), key.name(), List.of(AclPattern.ANYTHING)))
                        .equals(AclCondition.always());
            default -> false;
        };
    }

    /**
     * Applies a rule with a condition through a map that is empty for other requests, and returns whether it could.
     * A branch of its own would repeat all the routes that follow.
     */
    boolean trackIf(ProxyRule tracker, AclCondition condition) {
        boolean hasOneTable = file.counterRules().stream()
                .filter(other -> other.action().is(tracker.action().word(0)) && mayApply(other))
                .allMatch(other -> tableOf(other).equals(tableOf(tracker)));
        Optional<ValueTemplate> key = keyText(key(tracker))
                .filter(_ -> hasOneTable)
                .flatMap(text -> file.maps().choice("tracked", condition, text, ValueTemplate.EMPTY));
        key.ifPresent(text -> track(tracker, ofMap(text)));
        return key.isPresent();
    }

    private boolean mayApply(ProxyRule rule) {
        return rule.section().equals(branch.frontend()) || rule.section().kind().equals("backend");
    }

    private static FetchedSample ofMap(ValueTemplate map) {
        return FetchedSample.part(Subject.VARIABLE, SampleMaps.variableOf(map));
    }

    private Optional<ValueTemplate> keyText(FetchedSample key) {
        return key instanceof FetchedSample.Part part
                        && (part.subject() == Subject.VARIABLE || part.subject() == Subject.ADDRESS)
                ? key.template().filter(_ -> !part.name().matches("status|response-header\\..*"))
                : key.template()
                        .flatMap(text -> branch.withoutGroups(text, file.maps()))
                        .flatMap(file.maps()::testable)
                        .map(ValueTemplate::variable);
    }

    /** Evaluates a fetch that {@link #FETCH} has matched. */
    FetchedSample fetch(MatchResult name, String argument) {
        String type = name.group(2);
        if (type.equals("inc_gpc0")) {
            return new FetchedSample.Flag(AclCondition.always());
        }
        if (name.group(1) == null) {
            return ofSource(argument.isEmpty() ? branch.sections().getFirst().name() : argument, type);
        }
        String[] arguments = (name.group(1).isEmpty() ? argument : name.group(1) + "," + argument).split(",", -1);
        String counter = "track-sc" + arguments[0];
        FetchedSample key = branch.variable(counter).orElse(new FetchedSample.Absent());
        if (key instanceof FetchedSample.Absent && file.tracks(counter)) {
            return key;
        }
        boolean hasOwnTable = arguments.length < 2 || arguments[1].isEmpty() || arguments[1].equals(table(counter));
        return hasOwnTable
                ? counter(table(counter), key, type, /* isTracked= */ true)
                : SampleExpressions.unavailable(name.group());
    }

    /** A table has the client's address if a rule tracks it there, which may come after the rule that reads it. */
    private FetchedSample ofSource(String table, String type) {
        boolean isTracked = IntStream.range(0, COUNTERS)
                .anyMatch(number -> table("track-sc" + number).equals(table));
        boolean hasSources = file.counterRules().stream()
                .anyMatch(rule -> isTracker(rule)
                        && rule.action().word(1).equals("src")
                        && tableOf(rule).equals(table));
        return hasSources || type.equals("get_gpc0")
                ? counter(table, branch.source(), type, isTracked)
                : SampleExpressions.unavailable(type + " of a table in which no rule tracks src");
    }

    /** Evaluates a converter such as {@code table_http_req_rate}, for a key that a rule has tracked in that table. */
    FetchedSample ofTrackedKey(FetchedSample key, String type, String table) {
        String name = table.isEmpty() ? branch.sections().getFirst().name() : table;
        return IntStream.range(0, COUNTERS)
                        .mapToObj(number -> "track-sc" + number)
                        .anyMatch(counter -> table(counter).equals(name)
                                && branch.variable(counter).equals(Optional.of(key)))
                ? counter(name, key, type, /* isTracked= */ true)
                : SampleExpressions.unavailable(type + " of a key that no earlier rule tracks");
    }

    private String table(String counter) {
        return branch.variable(counter + " table")
                .flatMap(FetchedSample::template)
                .map(ValueTemplate::text)
                .orElse("");
    }

    /** Returns the line that declares a table, in a proxy or as {@code PEERS/NAME}. */
    private Optional<HaproxyDirective> declaration(String table) {
        String[] name = table.split("/", 2);
        if (name.length == 2) {
            return file.sections("peers").stream()
                    .filter(peers -> peers.name().equals(name[0]))
                    .flatMap(peers -> peers.all("table " + name[1]).stream())
                    .findFirst();
        }
        Optional<HaproxySection> section = Stream.concat(
                        file.backend(table).stream(), file.sections("frontend").stream())
                .filter(each ->
                        each.name().equals(table) && !each.all("stick-table").isEmpty())
                .findFirst();
        section.ifPresent(found -> found.header().entry().translated());
        return section.flatMap(found -> found.use("stick-table"));
    }

    private FetchedSample counter(String table, FetchedSample tracked, String type, boolean isTracked) {
        Optional<HaproxyDirective> declaration = declaration(table);
        Matcher stored = Pattern.compile("[ ,]" + type.replace("get_", "") + "\\b(?:\\((\\w+)\\))?")
                .matcher(declaration
                        .map(found -> String.join(" ", found.words()))
                        .orElse(""));
        Optional<String> key = limitKey(tracked);
        if (key.isEmpty() || !stored.find() || type.endsWith("_rate") == (stored.group(1) == null)) {
            return SampleExpressions.unavailable(type + " of this stick table");
        }
        HaproxyDirective source = declaration.orElseThrow();
        if (type.equals("get_gpc0")) {
            return new FetchedSample.Flag(flagged(table, source, key.get()));
        }
        OutputMap limit = OutputMap.of("key", key.get()).source(source.entry());
        if (!key.get().equals("client")) {
            limit.put("missing", "skip");
        }
        OptionalInt perConnection = OptionalInt.empty();
        switch (type) {
            case "http_err_rate" -> limit.put("count", CLIENT_ERRORS);
            case "http_fail_rate" -> limit.put("count", SERVER_ERRORS);
            case "http_req_rate" -> {}
            case "gpc0_rate" -> {
                List<Integer> statuses = incrementingStatuses(table);
                if (statuses.isEmpty()) {
                    return new FetchedSample.Unavailable(
                            "The importer translates gpc0_rate only if the status of a response alone increments it.");
                }
                limit.put("count", statuses);
            }
            case "conn_cur" -> perConnection = OptionalInt.of(branch.bind().hasHttp2() ? REQUESTS_PER_CONNECTION : 1);
            default -> perConnection = OptionalInt.of(REQUESTS_PER_CONNECTION);
        }
        return new FetchedSample.Rate(
                new TableLimits.Counter(table, type),
                stored.group(1) == null ? null : source.time(stored.group(1)),
                limit,
                isTracked && !type.equals("gpc0_rate"),
                perConnection);
    }

    /** Returns the statuses for which the only rule that increments {@code gpc0} does so, or none. */
    private List<Integer> incrementingStatuses(String table) {
        List<ProxyRule> rules = file.counterRules().stream()
                .filter(rule -> rule.wordsRead().anyMatch(INCREMENT.asPredicate()))
                .toList();
        if (rules.size() != 1 || !rules.getFirst().isForResponse() || !mayApply(rules.getFirst())) {
            return List.of();
        }
        ProxyRule rule = rules.getFirst();
        if (!table(rule.action().word(0).replaceFirst("^sc-inc-gpc0\\((.)\\)$", "track-sc$1"))
                .equals(table)) {
            return List.of();
        }
        RequestBranch responded = branch.copy();
        responded.decide("", OutputMap.of("pool", ""));
        List<Integer> statuses = AclReader.read(file, responded, rule).statuses();
        if (!statuses.isEmpty()) {
            rule.line().entry().differs("The limit counts these statuses on all of its routes.");
        }
        return statuses;
    }

    /** Returns the condition under which {@code gpc0} is positive, if only rates of the same key increment it. */
    private AclCondition flagged(String table, HaproxyDirective declaration, String key) {
        var unknown = new Undecidable("The importer translates gpc0 only if a rate alone increments it.");
        int expire = declaration.words().indexOf("expire");
        Duration ban = AcceptedValues.within(
                expire < 0 ? MAX_PERIOD : declaration.time(declaration.word(expire + 1)),
                Duration.ofSeconds(1),
                MAX_BAN,
                declaration.entry());
        List<AclCondition> causes = new ArrayList<>();
        for (ProxyRule rule : file.counterRules()) {
            if (rule.wordsRead().noneMatch(INCREMENT.asPredicate())
                    || !(mayApply(rule) || rule.wordsRead().anyMatch(word -> word.contains(table + ")")))) {
                continue;
            }
            if (rule.isForResponse() || rule.wordsRead().anyMatch(word -> word.contains("get_gpc0"))) {
                return unknown;
            }
            for (AclCondition cause :
                    AclReader.read(file, tracking(rule.section()), rule).alternatives()) {
                List<AclCondition> parts = cause.conjuncts().stream()
                        .filter(part -> !isExemption(part))
                        .toList();
                if (parts.size() != 1
                        || !(parts.getFirst() instanceof AclCondition.RateExceeded(var counted, var limit))
                        || !limit.has("rate")
                        || !key.equals(limit.get("key"))) {
                    return unknown;
                }
                var banned = new AclCondition.RateExceeded(counted, limit.copy().put("ban", ban));
                causes.add(cause.mapLeaves(leaf -> leaf instanceof AclCondition.RateExceeded ? banned : leaf));
            }
            rule.line().entry().translated();
        }
        line.entry().differs("It is a ban for the table's expire, which further requests do not extend.");
        return causes.isEmpty() ? unknown : AclCondition.anyOf(causes);
    }

    /** Returns a branch on which the unconditional rules of a section have tracked their keys. */
    private RequestBranch tracking(HaproxySection section) {
        RequestBranch later = branch.copy();
        if (!section.equals(branch.frontend())) {
            later.enter(section);
        }
        var counters = new StickCounters(file, later, line);
        file.counterRules().stream()
                .filter(rule -> isTracker(rule)
                        && rule.condition().isEmpty()
                        && later.sections().contains(rule.section()))
                .forEach(rule -> counters.track(rule, counters.key(rule)));
        return later;
    }

    /** Returns whether a condition only excludes some clients. */
    static boolean isExemption(AclCondition condition) {
        return condition instanceof Negation(ValueTest clients) && clients.subject() == Subject.CLIENT;
    }

    private Optional<String> limitKey(FetchedSample sample) {
        if (sample instanceof FetchedSample.Approximate(FetchedSample.Part address, var _)
                && address.subject() == Subject.ADDRESS) {
            return limitKey(address);
        }
        String direct = sample instanceof FetchedSample.Part part
                ? switch (part.subject()) {
                    case CLIENT -> "client";
                    case HOST, AUTHORITY -> "host";
                    case HEADER, HEADER_ITEM -> "header:" + part.name();
                    case COOKIE -> "cookie:" + part.name();
                    case PARAMETER -> "query:" + part.name();
                    default -> null;
                }
                : null;
        return Optional.ofNullable(direct).or(() -> keyText(sample).map(text -> mapKey(text, file.maps())));
    }

    /** Returns the part of a limit's {@code key} that has the value of one variable. */
    static String mapKey(ValueTemplate variable, SampleMaps maps) {
        String name = SampleMaps.variableOf(variable);
        return (name.startsWith("map.") ? name : SampleMaps.variableOf(maps.copy(variable))).replaceFirst("\\.", ":");
    }

    /** Returns the difference to report for a limit on connections. */
    static String countsRequests(int perConnection, String total) {
        return "It counts requests, and allows " + perConnection + " for each connection: " + total
                + ". Idle connections are not counted.";
    }

    /** Returns the condition on a counter, for words such as {@code gt 20}. */
    static AclCondition exceeds(FetchedSample.Rate rate, List<String> words, Ledger.Entry entry) {
        Duration period = rate.period();
        if (!String.join(" ", words).matches("[gl][te] [0-9]{1,9}")
                || (period != null
                        && (period.toSeconds() == 0
                                || period.toMillisPart() != 0
                                || period.compareTo(MAX_PERIOD) > 0))) {
            return new Undecidable("The importer compares a counter only with gt, ge, lt or le, over whole seconds.");
        }
        long allowed = Long.parseLong(words.get(1))
                - (words.getFirst().matches("ge|lt") ? 1 : 0)
                + (rate.includesRequest() ? 0 : 1);
        int count = Math.clamp(
                allowed * rate.requestsPerConnection().orElse(1), 1, period == null ? MAX_CONCURRENCY : MAX_BURST);
        String total = count + (period == null ? " in flight" : " in " + Units.duration(period));
        rate.requestsPerConnection().ifPresent(each -> entry.differs(countsRequests(each, total)));
        OutputMap limit = period == null
                ? OutputMap.of("concurrency", count)
                : OutputMap.of("rate", count + "/" + Units.duration(period)).put("burst", count);
        var exceeded = new AclCondition.RateExceeded(rate.counter(), limit.putAll(rate.settings()));
        return words.getFirst().startsWith("g") ? exceeded : exceeded.negate();
    }
}
