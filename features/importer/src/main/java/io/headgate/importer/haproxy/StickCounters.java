package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.Units;
import io.headgate.importer.output.ValueTemplate;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Translates the counters of stick tables that limit a rate of requests. A rule that rejects the requests above a rate
 * becomes a rate limit on the routes that it applies to.
 */
record StickCounters(HaproxyFile file, RequestBranch branch) {
    /** Fetches such as {@code sc_http_req_rate}, {@code sc0_http_req_rate} and {@code src_http_err_rate}. */
    static final Pattern FETCH = Pattern.compile("(?:sc([0-2]?)|src|table)_(http_(?:req|err)_rate)");

    private static final int COUNTERS = 3;
    private static final int MAX_BURST = 10_000_000;

    /** The usual ones of the client errors that {@code http_err_rate} counts. */
    private static final List<Integer> CLIENT_ERRORS = List.of(400, 401, 403, 404, 405, 406, 409, 410, 413, 415, 422);

    /** Applies {@code track-sc0 KEY [table NAME]}. Of several rules for one counter, the first counts. */
    static void track(ProxyRule rule, FetchedSample key, RequestBranch branch) {
        HaproxyDirective action = rule.action();
        String counter = action.word(0);
        if (branch.variable(counter).isEmpty()) {
            branch.setVariable(counter, key);
            branch.setVariable(
                    counter + " table",
                    FetchedSample.constant(
                            action.words().size() > 3
                                    ? action.word(3)
                                    : rule.section().name()));
        }
    }

    /** Evaluates a fetch that {@link #FETCH} has matched. */
    FetchedSample fetch(MatchResult name, String argument) {
        if (name.group(1) == null) {
            String table = argument.isEmpty() ? branch.sections().getFirst().name() : argument;
            return IntStream.range(0, COUNTERS)
                    .mapToObj(number -> "track-sc" + number)
                    .filter(counter -> table(counter).equals(table)
                            && branch.variable(counter).equals(Optional.of(FetchedSample.part(Subject.CLIENT, ""))))
                    .findFirst()
                    .map(counter -> rate(counter, name.group(2)))
                    .orElse(SampleExpressions.unavailable(name.group()));
        }
        String[] arguments = (name.group(1).isEmpty() ? argument : name.group(1) + "," + argument).split(",", -1);
        String counter = "track-sc" + arguments[0];
        if (branch.variable(counter).isEmpty() && file.tracks(counter)) {
            return new FetchedSample.Absent();
        }
        return arguments.length < 2 || arguments[1].isEmpty() || arguments[1].equals(table(counter))
                ? rate(counter, name.group(2))
                : SampleExpressions.unavailable(name.group());
    }

    private String table(String counter) {
        return branch.variable(counter + " table")
                .flatMap(FetchedSample::template)
                .map(ValueTemplate::text)
                .orElse("");
    }

    private FetchedSample rate(String counter, String type) {
        Optional<HaproxySection> section = file.backend(table(counter))
                .filter(backend -> !backend.all("stick-table").isEmpty())
                .or(() ->
                        Optional.of(branch.frontend()).filter(own -> own.name().equals(table(counter))));
        Optional<HaproxyDirective> table = section.flatMap(found -> found.use("stick-table"));
        Matcher period = Pattern.compile(type + "\\((\\w+)\\)")
                .matcher(table.map(line -> String.join(" ", line.words())).orElse(""));
        Optional<String> key = branch.variable(counter).flatMap(StickCounters::key);
        if (key.isEmpty() || !period.find()) {
            return SampleExpressions.unavailable(type + " of this stick table");
        }
        section.orElseThrow().header().entry().translated();
        OutputMap limit =
                OutputMap.of("key", key.get()).source(table.orElseThrow().entry());
        if (!key.get().equals("client")) {
            limit.put("missing", "skip");
        }
        if (type.equals("http_err_rate")) {
            limit.put("count", CLIENT_ERRORS);
        }
        return new FetchedSample.Rate(table(counter), table.get().time(period.group(1)), limit);
    }

    private static Optional<String> key(FetchedSample sample) {
        if (!(sample instanceof FetchedSample.Part part)) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                switch (part.subject()) {
                    case CLIENT -> "client";
                    case HOST, AUTHORITY -> "host";
                    case HEADER, HEADER_ITEM -> "header:" + part.name();
                    case COOKIE -> "cookie:" + part.name();
                    case PARAMETER -> "query:" + part.name();
                    default -> null;
                });
    }

    /** Returns the condition that a rate exceeds a number, for words such as {@code gt 20}. */
    static AclCondition exceeds(FetchedSample.Rate rate, List<String> words) {
        if (!String.join(" ", words).matches("g[te] [0-9]{1,9}")
                || rate.period().toSeconds() == 0) {
            return new Undecidable("The importer translates a rate only with gt or ge, over at least a second.");
        }
        int allowed =
                Math.clamp(Integer.parseInt(words.get(1)) - (words.getFirst().equals("ge") ? 1L : 0L), 1, MAX_BURST);
        OutputMap limit = OutputMap.of("rate", allowed + "/" + Units.duration(rate.period()))
                .put("burst", allowed)
                .putAll(rate.settings());
        return new AclCondition.RateExceeded(rate.table(), limit);
    }
}
