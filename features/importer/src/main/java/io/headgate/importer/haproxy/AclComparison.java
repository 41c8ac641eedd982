package io.headgate.importer.haproxy;

import io.headgate.base.AddressText;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.haproxy.AclPattern.Mode;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.UnsetVariables;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The right-hand side of an ACL, which is compared with a sample.
 *
 * @param method the argument of {@code -m}, or empty for the fetch's default
 * @param mustBeExact whether access may depend on the result, so that an approximation will not do
 */
record AclComparison(
        String method, boolean ignoreCase, List<String> texts, BooleanSupplier mustBeExact, Ledger.Entry entry) {
    static final Map<String, Mode> MODES = Map.of(
            "", Mode.EXACT,
            "str", Mode.EXACT,
            "beg", Mode.PREFIX,
            "end", Mode.SUFFIX,
            "sub", Mode.SUBSTRING,
            "dir", Mode.DIRECTORY,
            "dom", Mode.DOMAIN,
            "reg", Mode.REGEX);

    private static final AclCondition HAS_CERTIFICATE =
            AclCondition.test(Subject.CERTIFICATE, "", List.of(AclPattern.ANYTHING));

    static final Undecidable NEEDS_VARIABLE = new Undecidable(
            "The comparison needs an environment variable that is not set. Give it HAProxy's value and import again.");

    private static final Set<Subject> DEFERRABLE = Set.of(
            Subject.AUTHORITY, Subject.HOST, Subject.HEADER, Subject.HEADER_ITEM, Subject.COOKIE, Subject.PARAMETER);

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");
    private static final Pattern NUMERIC = Pattern.compile("eq|[gl][et]|[0-9]{1,9}|[0-9]{0,9}[:-][0-9]{0,9}");
    private static final Pattern NETWORK = Pattern.compile("([0-9.]+|[0-9a-fA-F.:]*:[0-9a-fA-F.:]*)(?:/([0-9.]+))?");

    /** Spellings that Headgate removes from a path before it compares it. A space stays encoded. */
    private static final Pattern ODD_SPELLING = Pattern.compile("//|/\\./|\\.\\.|%(?!20)|[;\\\\]");

    private static final Pattern ODD_SPELLING_IN_REGEX =
            Pattern.compile("/\\\\?/|/\\{2|/\\\\\\./|\\\\\\.\\\\\\.|[%;]|\\\\\\\\");

    AclCondition of(FetchedSample sample) {
        if (texts.stream().anyMatch(text -> !UnsetVariables.in(text).isEmpty()) && !canDefer(sample)) {
            return NEEDS_VARIABLE;
        }
        return switch (sample) {
            case FetchedSample.Unavailable(var reason) -> new Undecidable(reason);
            case FetchedSample.Approximate(var standIn, var reason) ->
                mustBeExact.getAsBoolean() ? new Undecidable(reason) : of(standIn);
            case FetchedSample.Absent _ -> AclCondition.never();
            case FetchedSample.Text(var text) -> ofText(text);
            case FetchedSample.Rewritten(var _, var origin) ->
                method.equals("found")
                        ? AclCondition.always()
                        : withPatterns(patterns -> AclCondition.anyOf(patterns.stream()
                                .map(each -> origin.test(each, this::ofPath))
                                .toList()));
            case FetchedSample.Lookup lookup -> ofLookup(lookup);
            case FetchedSample.Rate rate -> StickCounters.exceeds(rate, texts, entry);
            case FetchedSample.Flag(var isSet) -> ofFlag(isSet);
            case FetchedSample.Count(var header, var countsLines) -> ofCount(header, countsLines);
            case FetchedSample.Target(var path) -> withPatterns(patterns -> new UrlComparison(this, path).of(patterns));
            case FetchedSample.Length _ -> ofLength();
            case FetchedSample.Version(var values) -> ofVersion(values);
            case FetchedSample.Base(var path) ->
                withPatterns(patterns -> AclCondition.anyOf(
                        patterns.stream().map(each -> ofBase(each, path)).toList()));
            // Without a certificate, its fields match nothing in HAProxy, and are empty in Headgate.
            case FetchedSample.Part part
            when part.subject() == Subject.VARIABLE && part.name().startsWith("client-certificate.") ->
                AclCondition.allOf(List.of(HAS_CERTIFICATE, ofPart(part)));
            case FetchedSample.Part part -> ofPart(part);
            case FetchedSample.HasCertificate _ ->
                AclCondition.anyOf(List.of(
                        AclCondition.allOf(List.of(HAS_CERTIFICATE, ofConstant("1"))),
                        AclCondition.allOf(List.of(HAS_CERTIFICATE.negate(), ofConstant("0")))));
            case FetchedSample.NameAttribute attribute ->
                withPatterns(patterns -> SubjectAttribute.test(attribute, patterns));
            case FetchedSample.Binary _ -> new Undecidable("Headgate compares a certificate's fields only as text.");
        };
    }

    /** Returns whether the patterns may have variables that Headgate reads when it starts. */
    private boolean canDefer(FetchedSample sample) {
        if (sample instanceof FetchedSample.Part part) {
            return method.matches("|str") && DEFERRABLE.contains(part.subject());
        }
        return sample instanceof FetchedSample.Approximate || sample instanceof FetchedSample.Absent;
    }

    private AclCondition ofFlag(AclCondition isSet) {
        return switch (String.join(" ", texts)) {
            case "", "gt 0", "ge 1" -> isSet;
            case "0", "eq 0", "le 0", "lt 1" -> isSet.negate();
            case "ge 0" -> AclCondition.always();
            default ->
                method.equals("bool") ? isSet : new Undecidable("The importer compares this counter only with 0.");
        };
    }

    private AclCondition ofText(ValueTemplate text) {
        if (text.isLiteral()) {
            return UnsetVariables.in(text.text()).isEmpty() ? ofConstant(text.text()) : NEEDS_VARIABLE;
        }
        return text.parts().size() == 1
                        && text.parts().getFirst() instanceof ValueTemplate.Variable(var name)
                        && name.startsWith("map." + SampleMaps.REPLACED_HOST)
                ? of(FetchedSample.part(Subject.VARIABLE, name))
                : new Undecidable("Headgate cannot test the value of " + text + ".");
    }

    private AclCondition ofLookup(FetchedSample.Lookup lookup) {
        if (method.equals("found") && lookup.hasDefault()) {
            return of(lookup.key());
        }
        if (method.equals("found")
                && mustBeExact.getAsBoolean()
                && lookup.value() instanceof FetchedSample.Approximate) {
            return new AclComparison(lookup.method(), /* ignoreCase= */ false, lookup.keys(), mustBeExact, entry)
                    .of(lookup.key());
        }
        boolean isPlain = !isNumeric() || texts.stream().allMatch(NUMBER.asMatchPredicate());
        return isPlain && (!texts.isEmpty() || method.equals("found"))
                ? new AclComparison(method.equals("int") ? "str" : method, ignoreCase, texts, mustBeExact, entry)
                        .of(lookup.value())
                : new Undecidable("Headgate compares the result of a map only as text.");
    }

    /** Tests the status of a response by the hundreds that match as a whole, and the other numbers. */
    private AclCondition ofStatus() {
        List<AclPattern> patterns = new ArrayList<>();
        for (int hundred = 1; hundred <= 5; hundred++) {
            List<AclPattern> matching = IntStream.range(hundred * 100, hundred * 100 + 100)
                    .filter(this::matchesNumber)
                    .mapToObj(status -> AclPattern.exactly(String.valueOf(status)))
                    .toList();
            patterns.addAll(
                    matching.size() == 100
                            ? List.of(new AclPattern(Mode.PREFIX, String.valueOf(hundred), /* ignoreCase= */ false))
                            : matching);
        }
        return AclCondition.test(Subject.VARIABLE, "status", patterns);
    }

    private AclCondition ofConstant(String value) {
        if (method.equals("found")) {
            return AclCondition.always();
        }
        if (method.equals("bool") || (method.isEmpty() && texts.isEmpty())) {
            return AclCondition.of(value.matches("-?0*[1-9].*"));
        }
        if (NUMBER.matcher(value).matches() && isNumeric()) {
            return AclCondition.of(matchesNumber(Integer.parseInt(value)));
        }
        return withPatterns(patterns -> AclCondition.of(patterns.stream().anyMatch(pattern -> pattern.matches(value))));
    }

    private boolean isNumeric() {
        return method.matches("|int") && texts.stream().allMatch(NUMERIC.asMatchPredicate());
    }

    private boolean matchesNumber(int value) {
        String operator = "eq";
        boolean matches = false;
        for (String text : texts) {
            if (text.matches("[a-z]+")) {
                operator = text;
                continue;
            }
            String[] range = text.split("[:-]", -1);
            int low = Integer.parseInt("0" + range[0]);
            int high =
                    range[range.length - 1].isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(range[range.length - 1]);
            matches |= switch (operator) {
                case "gt" -> value > low;
                case "ge" -> value >= low;
                case "lt" -> value < high;
                case "le" -> value <= high;
                default -> value >= low && value <= high;
            };
        }
        return matches;
    }

    /** Headgate can tell whether a header has no value, one or several: its variable joins lines with commas. */
    private AclCondition ofCount(String header, boolean countsLines) {
        // Headgate rejects a request that repeats one of these.
        int most = header.matches("host|content-length") ? 1 : 100;
        if (!isNumeric()
                || IntStream.rangeClosed(3, most).anyMatch(count -> matchesNumber(count) != matchesNumber(2))) {
            return new Undecidable("Headgate can tell only whether a header has no value, one or several.");
        }
        AclCondition present = AclCondition.test(Subject.HEADER, header, List.of(AclPattern.ANYTHING));
        AclCondition counted = matchesNumber(1) ? present : AclCondition.never();
        if (most > 1 && matchesNumber(1) != matchesNumber(2)) {
            if (header.equals("cookie") || (countsLines && mustBeExact.getAsBoolean())) {
                return new Undecidable("Headgate cannot count the lines of a header.");
            }
            entry.differs("Every comma counts as the start of another value, also in quotes.");
            AclCondition several = AclCondition.test(
                    Subject.VARIABLE,
                    "header." + header,
                    List.of(new AclPattern(Mode.SUBSTRING, ",", /* ignoreCase= */ false)));
            counted = matchesNumber(1) ? AclCondition.allOf(List.of(present, several.negate())) : several;
        }
        return AclCondition.anyOf(List.of(matchesNumber(0) ? present.negate() : AclCondition.never(), counted));
    }

    private AclCondition ofLength() {
        if (!String.join(" ", texts).matches("((eq|[gl][te]) )?[0-9]{1,18}")) {
            return new Undecidable("The importer compares Content-Length only with one number.");
        }
        long number = Long.parseLong(texts.getLast());
        return switch (texts.getFirst()) {
            case "gt" -> longerThan(number);
            case "ge" -> longerThan(number - 1);
            case "lt" ->
                number == 0
                        ? AclCondition.never()
                        : AclCondition.allOf(
                                List.of(longerThan(-1), longerThan(number - 1).negate()));
            case "le" ->
                AclCondition.allOf(List.of(longerThan(-1), longerThan(number).negate()));
            default ->
                AclCondition.allOf(
                        List.of(longerThan(number - 1), longerThan(number).negate()));
        };
    }

    /** A number is larger if it has more digits, or a larger digit at the first place where the two differ. */
    private static AclCondition longerThan(long length) {
        if (length < 0) {
            return AclCondition.test(Subject.HEADER, "content-length", List.of(AclPattern.ANYTHING));
        }
        String limit = String.valueOf(length);
        var larger = new StringJoiner("|", "^0*(?:", ")$").add("[1-9][0-9]{" + limit.length() + ",}");
        for (int i = 0; i < limit.length(); i++) {
            if (limit.charAt(i) < '9') {
                larger.add(limit.substring(0, i) + "[" + (char) (limit.charAt(i) + 1) + "-9][0-9]{"
                        + (limit.length() - i - 1) + "}");
            }
        }
        return AclCondition.test(
                Subject.HEADER,
                "content-length",
                List.of(new AclPattern(Mode.REGEX, larger.toString(), /* ignoreCase= */ false)));
    }

    private AclCondition ofVersion(List<String> values) {
        List<AclCondition> versions = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            var protocol = AclPattern.exactly(FetchedSample.Version.PROTOCOLS.get(i));
            versions.add(AclCondition.allOf(List.of(
                    ofConstant(values.get(i)), AclCondition.test(Subject.VARIABLE, "protocol", List.of(protocol)))));
        }
        return AclCondition.anyOf(versions);
    }

    private AclCondition ofBase(AclPattern pattern, FetchedSample path) {
        int slash = pattern.text().indexOf('/');
        if (pattern.mode() != Mode.EXACT && pattern.mode() != Mode.PREFIX) {
            return new Undecidable("Headgate cannot search the host and the path as one text.");
        }
        if (slash < 0) {
            return AclCondition.test(
                    Subject.AUTHORITY, "", pattern.mode() == Mode.EXACT ? List.of() : List.of(pattern));
        }
        var host = new AclPattern(Mode.EXACT, pattern.text().substring(0, slash), pattern.ignoreCase());
        var rest = new AclPattern(pattern.mode(), pattern.text().substring(slash), pattern.ignoreCase());
        return AclCondition.allOf(List.of(AclCondition.test(Subject.AUTHORITY, "", List.of(host)), ofPath(rest, path)));
    }

    private AclCondition ofPart(FetchedSample.Part part) {
        Subject subject = part.subject();
        if (subject == Subject.PARAMETER) {
            entry.differs("Headgate splits the query only at &, and not at a semicolon.");
        }
        if (method.equals("found")) {
            return switch (subject) {
                case PATH, METHOD, CLIENT -> AclCondition.always();
                case VARIABLE, ADDRESS -> UrlComparison.isEmpty(part.name()).negate();
                default -> AclCondition.test(subject, part.name(), List.of(AclPattern.ANYTHING));
            };
        }
        if (subject == Subject.VARIABLE && part.name().equals("status") && isNumeric()) {
            return ofStatus();
        }
        if ((subject == Subject.CLIENT || subject == Subject.ADDRESS) && method.matches("|ip")) {
            return networks(subject, part.name());
        }
        if (part.name().equals("local-address")
                && subject == Subject.VARIABLE
                && method.matches("|ip")
                && !texts.stream().allMatch(text -> text.matches("[0-9]+(\\.[0-9]+){3}"))) {
            return networks(Subject.ADDRESS, part.name());
        }

        if (subject == Subject.METHOD) {
            List<String> names = texts.stream()
                    .map(text -> ignoreCase ? text.toUpperCase(Locale.ROOT) : text)
                    .toList();
            return method.matches("|str") && names.stream().allMatch(TextRule.METHOD::accepts)
                    ? AclCondition.test(
                            subject, "", names.stream().map(AclPattern::exactly).toList())
                    : withPatterns(patterns -> AclCondition.test(Subject.VARIABLE, "method", patterns));
        }
        if (method.equals("len")
                && subject != Subject.COOKIE
                && subject != Subject.CLIENT
                && subject != Subject.ADDRESS) {
            return ofTextLength(part);
        }
        if (subject == Subject.CLIENT
                || subject == Subject.ADDRESS
                || (subject == Subject.COOKIE && method.equals("reg"))) {
            return unknownMethod();
        }
        return withPatterns(written -> {
            List<AclPattern> patterns =
                    part.folded() ? written.stream().map(AclPattern::inAnyCase).toList() : written;
            return subject == Subject.PATH ? ofPaths(patterns) : AclCondition.test(subject, part.name(), patterns);
        });
    }

    /** Translates {@code -m len} for short lengths, which an expression can count without backtracking. */
    private AclCondition ofTextLength(FetchedSample.Part part) {
        Matcher length =
                Pattern.compile("(?!lt 0+$)(?:(eq|[gl][te]) )?([0-9]{1,2})").matcher(String.join(" ", texts));
        if (!length.matches() || part.subject() == Subject.PATH) {
            return unknownMethod();
        }
        int count = Integer.parseInt(length.group(2));
        String repetition = switch (Objects.requireNonNullElse(length.group(1), "eq")) {
            case "gt" -> (count + 1) + ",";
            case "ge" -> count + ",";
            case "le" -> "0," + count;
            case "lt" -> "0," + (count - 1);
            default -> String.valueOf(count);
        };
        String regex = (part.subject() == Subject.HEADER_ITEM ? "^[^,]{" : "^.{") + repetition + "}$";
        return AclCondition.test(
                part.subject(), part.name(), List.of(new AclPattern(Mode.REGEX, regex, /* ignoreCase= */ false)));
    }

    private AclCondition ofPaths(List<AclPattern> patterns) {
        return patterns.stream()
                        .anyMatch(pattern ->
                                isEveryPath(pattern) || oddSpelling(pattern).find())
                ? AclCondition.anyOf(patterns.stream().map(this::ofPath).toList())
                : AclCondition.test(Subject.PATH, "", patterns);
    }

    /** Tests a path that a rule may have rewritten. */
    AclCondition ofPath(AclPattern pattern, FetchedSample path) {
        return switch (path) {
            case FetchedSample.Part _ -> ofPath(pattern);
            case FetchedSample.Rewritten(var _, var origin) -> origin.test(pattern, this::ofPath);
            case FetchedSample.Text(var text) when text.isLiteral() -> AclCondition.of(pattern.matches(text.text()));
            default -> new Undecidable("Headgate cannot make this comparison with a rewritten path.");
        };
    }

    /** HAProxy compares a path as it was sent. Of a pattern with an odd spelling, only the start can be tested. */
    private AclCondition ofPath(AclPattern pattern) {
        if (isEveryPath(pattern)) {
            return AclCondition.always();
        }
        Matcher odd = oddSpelling(pattern);
        if (!odd.find()) {
            return AclCondition.test(Subject.PATH, "", List.of(pattern));
        }
        if (pattern.mode() == Mode.SUBSTRING && pattern.text().matches("([./;\\\\]|%\\p{XDigit}{0,2})+")) {
            // The pattern looks for the spelling itself, which the request's target still has.
            var inTarget =
                    new AclPattern(Mode.REGEX, "^[^?]*" + WholeRegex.quote(pattern.text()), pattern.ignoreCase());
            return AclCondition.test(Subject.VARIABLE, "uri", List.of(inTarget));
        }
        var spelling = new Undecidable("Headgate compares normalized paths, and cannot test for " + odd.group() + ".");
        if (odd.start() == 0 || (pattern.mode() != Mode.EXACT && pattern.mode() != Mode.PREFIX)) {
            return spelling;
        }
        var start = new AclPattern(Mode.PREFIX, pattern.text().substring(0, odd.start()), pattern.ignoreCase());
        return AclCondition.allOf(List.of(AclCondition.test(Subject.PATH, "", List.of(start)), spelling));
    }

    private static boolean isEveryPath(AclPattern pattern) {
        return pattern.mode() == Mode.PREFIX && pattern.text().equals("/");
    }

    private static Matcher oddSpelling(AclPattern pattern) {
        return pattern.mode() == Mode.REGEX
                ? ODD_SPELLING_IN_REGEX.matcher(pattern.text().replaceAll("\\[\\^[^]]*]", "."))
                : ODD_SPELLING.matcher(pattern.text());
    }

    private AclCondition networks(Subject subject, String name) {
        List<AclPattern> networks = new ArrayList<>();
        for (String text : texts) {
            Optional<String> network = network(text.equals("localhost") ? "127.0.0.1" : text);
            if (network.isEmpty()) {
                return new Undecidable(text + " is not an IP address or a network.");
            }
            networks.add(AclPattern.exactly(network.get()));
        }
        return AclCondition.test(subject, name, networks);
    }

    /** HAProxy also accepts netmasks, and addresses with bits beyond the prefix. */
    static Optional<String> network(String text) {
        Matcher network = NETWORK.matcher(text);
        if (!network.matches()) {
            return Optional.empty();
        }
        try {
            byte[] address = InetAddress.ofLiteral(network.group(1)).getAddress();
            String mask = Objects.requireNonNullElse(network.group(2), String.valueOf(address.length * Byte.SIZE));
            int length = mask.contains(".")
                    ? BitSet.valueOf(InetAddress.ofLiteral(mask).getAddress()).cardinality()
                    : Integer.parseInt(mask);
            for (int bit = length; bit < address.length * Byte.SIZE; bit++) {
                address[bit / Byte.SIZE] &= (byte) ~(0x80 >> (bit % Byte.SIZE));
            }
            return length > address.length * Byte.SIZE
                    ? Optional.empty()
                    : Optional.of(AddressText.of(InetAddress.getByAddress(address)) + "/" + length);
        } catch (IllegalArgumentException | UnknownHostException _) {
            return Optional.empty();
        }
    }

    private AclCondition withPatterns(Function<List<AclPattern>, AclCondition> condition) {
        Mode mode = MODES.get(method);
        if (mode == null) {
            return unknownMethod();
        }
        List<AclPattern> patterns = texts.stream()
                .map(text -> new AclPattern(mode, text, ignoreCase))
                .toList();
        for (AclPattern pattern : patterns) {
            if (!pattern.fits(AclMatchWriter.MAX_PATTERN_LENGTH)) {
                return new Undecidable("A pattern is too long, or uses characters or syntax that Headgate lacks.");
            }
        }
        return condition.apply(patterns);
    }

    private AclCondition unknownMethod() {
        return new Undecidable("Headgate cannot compare this value with -m " + method + ".");
    }
}
