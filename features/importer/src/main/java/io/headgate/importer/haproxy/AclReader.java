package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.source.UnsetVariables;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the condition of a rule, with the ACLs that it names, for the requests on one branch.
 *
 * @param credentials the result of {@code http_auth} for users that no earlier rule has required
 */
record AclReader(
        HaproxyFile file, RequestBranch branch, ProxyRule rule, Function<HaproxyUsers, AclCondition> credentials) {
    private static final Pattern HTTP_AUTH = Pattern.compile("http_auth(_group)?\\(([^,()]+)\\)");

    private static final Pattern ENCODED_PARAMETER = Pattern.compile("(?:urlp|url_param)\\(([\\w.-]*%[\\w.%-]+)\\)");
    private static final Pattern PLAIN_VALUE = Pattern.compile("[!-~&&[^&;]]+");

    private static final Undecidable UNKNOWN_CREDENTIALS = new Undecidable("Headgate checks credentials only to require"
            + " them. Use http-request auth unless http_auth, with one userlist of this file.");

    /** A keyword such as {@code path_beg} or {@code hdr_dom(host)}, which is a fetch with a matching method. */
    private static final Pattern SHORTHAND =
            Pattern.compile("(path|url|base|urlp|url_param|(?:req\\.)?(?:hdr|cook)|shdr|res\\.hdr"
                    + "|ssl_fc_sni)_(beg|end|sub|dir|dom|reg|len)((?:[(,].*)?)");

    private static final Map<String, String> PREDEFINED = Map.ofEntries(
            Map.entry("TRUE", "always_true"),
            Map.entry("FALSE", "always_false"),
            Map.entry("HTTP", "req.proto_http"),
            Map.entry("WAIT_END", "wait_end"),
            Map.entry("HTTP_CONTENT", "req.hdr_val(content-length) gt 0"),
            Map.entry("HTTP_1.0", "req.ver 1.0"),
            Map.entry("HTTP_1.1", "req.ver 1.1"),
            Map.entry("HTTP_2.0", "req.ver 2.0"),
            Map.entry("HTTP_3.0", "req.ver 3.0"),
            Map.entry("HTTP_URL_SLASH", "url_beg /"),
            Map.entry("LOCALHOST", "src 127.0.0.0/8 ::1"),
            Map.entry("METH_GET", "method GET HEAD"));

    /** Returns the condition of a rule. That of an authenticator's rule selects the requests that it applies to. */
    static AclCondition read(HaproxyFile file, RequestBranch branch, ProxyRule rule) {
        AclCondition credentials =
                requiredUsers(file, branch, rule).isPresent() ? AclCondition.never() : UNKNOWN_CREDENTIALS;
        return new AclReader(file, branch, rule, _ -> credentials).read();
    }

    /** Returns the users whose credentials always satisfy an {@code http-request auth}, if it tests no others. */
    static Optional<HaproxyUsers> requiredUsers(HaproxyFile file, RequestBranch branch, ProxyRule rule) {
        if (!rule.action().is("auth") || rule.isForResponse() || branch.isTcp()) {
            return Optional.empty();
        }
        Set<HaproxyUsers> tested = new HashSet<>();
        Function<HaproxyUsers, AclCondition> valid = users -> {
            tested.add(users);
            return AclCondition.always();
        };
        AclCondition challenged = new AclReader(file, branch, rule, valid).read();
        return tested.size() == 1 && branch.facts().simplify(challenged).equals(AclCondition.never())
                ? tested.stream().findFirst()
                : Optional.empty();
    }

    private AclCondition read() {
        List<String> words = rule.condition();
        if (words.isEmpty()) {
            return AclCondition.always();
        }
        List<AclCondition> alternatives = new ArrayList<>();
        List<AclCondition> terms = new ArrayList<>();
        boolean negates = false;
        for (int i = 1; i < words.size(); i++) {
            String word = words.get(i).replaceFirst("^!+", "");
            negates ^= (words.get(i).length() - word.length()) % 2 == 1;
            if (word.equalsIgnoreCase("or") || word.equals("||")) {
                alternatives.add(AclCondition.allOf(terms));
                terms.clear();
            } else if (!word.isEmpty()) {
                int length = word.equals("{") ? words.subList(i, words.size()).indexOf("}") : 0;
                if (length < 0) {
                    throw rule.line().error("} is missing");
                }
                boolean exempts = rule.isExemptedBy(negates != words.getFirst().equals("unless"));
                AclCondition term = length == 0
                        ? named(word, exempts)
                        : expression(
                                new HaproxyDirective(
                                        words.subList(i, i + length),
                                        rule.line().entry()),
                                1,
                                exempts);
                terms.add(negates ? term.negate() : term);
                negates = false;
                i += length;
            }
        }
        alternatives.add(AclCondition.allOf(terms));
        AclCondition condition = AclCondition.anyOf(alternatives);
        return words.getFirst().equals("unless") ? condition.negate() : condition;
    }

    private AclCondition named(String name, boolean exempts) {
        List<AclCondition> definitions = new ArrayList<>();
        for (HaproxyDirective acl : rule.section().acls(name)) {
            AclCondition definition = expression(acl, 2, exempts);
            acl.entry().translated();
            if (definition instanceof Undecidable(var reason)) {
                acl.entry().unsupported(reason);
            }
            definitions.add(definition);
        }
        if (!definitions.isEmpty()) {
            return AclCondition.anyOf(definitions);
        }
        String predefined = PREDEFINED.getOrDefault(name, name.replaceFirst("^METH_([A-Z]+)$", "method $1"));
        return predefined.equals(name)
                ? new Undecidable("Headgate cannot evaluate the ACL " + name + ".")
                : expression(
                        new HaproxyDirective(
                                List.of(predefined.split(" ", -1)), rule.line().entry()),
                        0,
                        exempts);
    }

    /**
     * Reads a fetch, flags and patterns, which begin at word {@code start}.
     *
     * @param exempts whether a match can only spare a request a restriction, so that it is safe to miss one
     */
    private AclCondition expression(HaproxyDirective line, int start, boolean exempts) {
        Matcher shorthand = SHORTHAND.matcher(line.word(start));
        boolean isShort = shorthand.matches();
        String method = isShort ? shorthand.group(2) : "";
        boolean ignoreCase = false;
        List<String> patterns = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        int next = start + 1;
        while (next < line.words().size() && line.word(next).matches("-[-a-zA-Z]")) {
            String flag = line.word(next++);
            if (flag.equals("--")) {
                break;
            } else if (flag.equals("-i")) {
                ignoreCase = true;
            } else if (flag.equals("-m")) {
                method = line.word(next++);
            } else if (flag.equals("-f")) {
                String name = line.word(next++);
                file.lines(name, line).ifPresentOrElse(patterns::addAll, () -> missing.add(name));
            } else if (flag.equals("-u")) {
                next++;
            } else if (!flag.equals("-n")) {
                return new Undecidable("The importer does not know the ACL flag " + flag + ".");
            }
        }
        patterns.addAll(line.wordsFrom(next));
        String fetch = isShort ? shorthand.group(1) + shorthand.group(3) : line.word(start);
        if (fetch.equals("req.body_size") && exceedsBuffer(patterns)) {
            fetch = "req.hdr_val(content-length)";
        }
        if (fetch.equals("src")
                && rule.ruleSet().equals("tcp-request connection")
                && branch.bind().options().has("accept-proxy")) {
            return new Undecidable("The rule tests the sender of the PROXY header. List it in proxy-protocol.from.");
        }
        if (branch.isTcp() && !UnsetVariables.in(patterns.toString()).isEmpty()) {
            return AclComparison.NEEDS_VARIABLE;
        }
        if (!missing.isEmpty()) {
            var inline =
                    new AclComparison(method, ignoreCase, patterns, () -> rule.needsExactCondition(file), line.entry());
            return withMissingLists(fetch, missing, inline, line);
        }
        Matcher encoded = ENCODED_PARAMETER.matcher(fetch);
        if (encoded.matches()
                && method.matches("|str")
                && !ignoreCase
                && !branch.isTcp()
                && branch.query().equals(RequestBranch.QUERY)
                && patterns.stream().allMatch(PLAIN_VALUE.asMatchPredicate())
                && UnsetVariables.in(fetch + patterns).isEmpty()) {
            return inRawQuery(encoded.group(1), patterns, line);
        }
        Matcher httpAuth = HTTP_AUTH.matcher(fetch);
        if (httpAuth.matches()) {
            boolean isPlain = method.isEmpty() && !ignoreCase && patterns.isEmpty() == (httpAuth.group(1) == null);
            return HaproxyUsers.of(file, httpAuth.group(2), patterns)
                    .filter(_ -> isPlain && branch.hasOriginalHeader("authorization"))
                    .map(users -> branch.isAuthenticated(users) ? AclCondition.always() : credentials.apply(users))
                    .orElse(UNKNOWN_CREDENTIALS);
        }
        if (rule.ruleSet().equals("http-response") && fetch.matches("(path|url)(,.*)?")) {
            rule.line().entry().differs("HAProxy has no URL once the response arrives, so that test never holds.");
            return AclCondition.never();
        }
        if (fetch.equals("srv_id") && method.equals("found") && branch.route().has("pool")) {
            return branch.cacheLookup().isEmpty() ? AclCondition.always() : CacheActions.IS_HIT.negate();
        }
        Optional<AclCondition> guard = replacementGuard(fetch, method, patterns);
        if (guard.isPresent()) {
            return guard.get();
        }
        FetchedSample sample = new SampleExpressions(file, branch, line).sample(fetch);
        // A redirect to a map's value must apply to the requests for which that same map has one.
        boolean followsMap = sample instanceof FetchedSample.Lookup
                && rule.action().is("redirect")
                && rule.action().words().stream().anyMatch(word -> word.contains(",map") || word.contains("var("));
        // A client that connects directly chooses its server name as freely as its Host header.
        boolean routesByName = rule.action().is("use_backend")
                && fetch.startsWith("ssl_fc_sni")
                && !branch.bind().isLocal()
                && !branch.bind().options().has("accept-proxy")
                && branch.certificates().exceptions().isEmpty();
        boolean mayMiss = exempts
                && (fetch.matches("(?i)(req\\.)?hdr_ip\\(x-forwarded-for\\)")
                        || (fetch.equals("src_is_local") && patterns.isEmpty()));
        BooleanSupplier mustBeExact = () -> !mayMiss && !followsMap && !routesByName && rule.needsExactCondition(file);
        var comparison = new AclComparison(method, ignoreCase, patterns, mustBeExact, line.entry());
        AclCondition condition = patterns.size() > SampleMaps.MAX_INLINE_PATTERNS
                ? file.longLists()
                        .computeIfAbsent(
                                List.of(rule.line().entry(), line.entry(), start, line.words(), sample, mayMiss),
                                _ -> comparison.of(sample))
                : comparison.of(sample);
        return condition.leaves().anyMatch(Undecidable.class::isInstance)
                ? computed(sample, comparison).orElse(condition)
                : condition;
    }

    /** Of a chunked body, HAProxy measures only what one buffer holds, which cannot exceed such a size. */
    private boolean exceedsBuffer(List<String> comparison) {
        long buffer = file.global()
                .use("tune.bufsize")
                .map(line -> line.number(line.word(1).replaceFirst("(?i)k$", ""))
                        * (line.word(1).matches("[0-9]+") ? 1L : 1024L))
                .orElse((long) FrontendTranslator.DEFAULT_BUFFER_BYTES);
        return String.join(" ", comparison).matches("g[te] [0-9]{1,18}") && Long.parseLong(comparison.get(1)) >= buffer;
    }

    /** Headgate decodes the names of parameters and HAProxy does not, so this searches the query's text. */
    private static AclCondition inRawQuery(String name, List<String> values, HaproxyDirective line) {
        List<String> regexes = values.stream()
                .map(value -> "(?:^|[&;])" + WholeRegex.quote(name + "=" + value) + "(?:[&;]|$)")
                .toList();
        return new AclComparison("reg", /* ignoreCase= */ false, regexes, () -> true, line.entry())
                .of(FetchedSample.part(Subject.VARIABLE, "query"));
    }

    /** Looks a value up in a map file for each list that is not on this machine. */
    private AclCondition withMissingLists(
            String fetch, List<String> lists, AclComparison inline, HaproxyDirective line) {
        var samples = new SampleExpressions(file, branch, line);
        FetchedSample sample = samples.sample(fetch);
        String match = sample instanceof FetchedSample.Part part
                ? switch (part.subject()) {
                    case CLIENT, ADDRESS -> inline.method().matches("|ip") ? "ip" : "";
                    case AUTHORITY, HOST -> inline.method().matches("|str") ? "str" : "";
                    // A map sees one text, where HAProxy tests each occurrence.
                    case HEADER, HEADER_ITEM, COOKIE, PARAMETER ->
                        inline.method().matches("|str") && !inline.mustBeExact().getAsBoolean() ? "str" : "";
                    case PATH ->
                        inline.method().matches("|str")
                                ? "str"
                                : inline.method().equals("beg") ? "beg" : "";
                    default -> "";
                }
                : "";
        if (match.isEmpty() || branch.isTcp() || lists.stream().anyMatch(name -> name.matches("(?s).*[,()'\"].*"))) {
            return new Undecidable(lists.getFirst() + " is not on this machine.");
        }
        List<AclCondition> any = new ArrayList<>();
        if (!inline.texts().isEmpty()) {
            any.add(inline.of(sample));
        }
        String key = fetch + (inline.ignoreCase() && !match.equals("ip") ? ",lower" : "");
        var found = new AclComparison("found", /* ignoreCase= */ false, List.of(), inline.mustBeExact(), line.entry());
        for (String list : lists) {
            line.entry()
                    .differs(list + " is missing. Save it as " + list + ".map, with a space and 1 after each pattern.");
            any.add(found.of(samples.sample(key + ",map_" + match + "(" + list + ".map)")));
        }
        return AclCondition.anyOf(any);
    }

    /**
     * Tests a text that maps compute from the request, such as a rewritten path. A map sees only one spelling of a
     * path, so access must not depend on the result.
     */
    private Optional<AclCondition> computed(FetchedSample sample, AclComparison comparison) {
        boolean isComposed = sample instanceof FetchedSample.Text
                || sample instanceof FetchedSample.Rewritten
                || sample instanceof FetchedSample.Base
                || (sample instanceof FetchedSample.Target(var path) && !(path instanceof FetchedSample.Part));
        if (!isComposed || branch.isTcp()) {
            return Optional.empty();
        }
        boolean editsUrl = rule.editedParts()
                .filter(parts -> parts.matches("path.*|query"))
                .isPresent();
        if (editsUrl ? branch.mayBeRestricted(file) : comparison.mustBeExact().getAsBoolean()) {
            return Optional.empty();
        }
        return sample.template()
                .flatMap(text -> branch.withoutGroups(text, file.maps()))
                .flatMap(file.maps()::testable)
                .map(variable -> {
                    comparison.entry().differs("A map computes the value, from the decoded path if it needs one.");
                    return comparison.of(FetchedSample.part(Subject.VARIABLE, variable));
                });
    }

    /**
     * Evaluates the usual conditions on the response header that a rule edits. Headgate's edits need neither: they do
     * nothing without the header, and do not repeat a cookie's attribute.
     */
    private Optional<AclCondition> replacementGuard(String fetch, String method, List<String> patterns) {
        HaproxyDirective action = rule.action();
        if (!rule.isForResponse()
                || !action.word(0).startsWith("replace-")
                || !fetch.matches("(?i)(res\\.|s)?hdr\\(" + Pattern.quote(action.word(1)) + "\\)(,lower)?")) {
            return Optional.empty();
        }
        if (method.equals("found")) {
            return Optional.of(AclCondition.always());
        }
        boolean testsAddedAttribute = action.word(1).equalsIgnoreCase("set-cookie")
                && method.equals("sub")
                && patterns.size() == 1
                && HeaderActions.editsCookieAttributes(rule)
                && action.word(3).matches("(?i)\\\\1;.*" + Pattern.quote(patterns.getFirst()) + ".*")
                && rule.condition().stream().anyMatch(word -> word.equals("unless") || word.startsWith("!"));
        return testsAddedAttribute ? Optional.of(AclCondition.never()) : Optional.empty();
    }
}
