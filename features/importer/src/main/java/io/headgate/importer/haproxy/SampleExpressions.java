package io.headgate.importer.haproxy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.source.UnsetVariables;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Evaluates the sample expressions and log formats in one rule, for the requests on one branch. */
record SampleExpressions(HaproxyFile file, RequestBranch branch, HaproxyDirective line) {
    private static final String USER = "auth.user";

    /** A header's name, with the position of a value, which counts from the end if it is negative. */
    private static final Pattern OCCURRENCE = Pattern.compile("([\\w-]{1,128})(?:,(-?[1-9]))?");

    private static final Pattern CALL = Pattern.compile("([\\w.-]+)(?:\\(((?:'[^']*'|\"[^\"]*\"|[^)])*+)\\))?(?:,|$)");
    private static final Pattern FORMAT_ITEM = Pattern.compile("%%|%(?:\\{[^}]*})?(?:\\[(.*?)]|([a-zA-Z]+))");
    private static final Pattern REMOVES_PORT =
            Pattern.compile("host_only|(field|word)\\(1,['\"]?:['\"]?\\)|regsub\\(:(\\[0-9]|\\\\d|\\.)[+*]\\$?,,?\\)");

    /** A {@code regsub} whose replacement is plain text, and that replaces one match. */
    private static final Pattern SUBSTITUTION =
            Pattern.compile("regsub\\((?:\"([^\"]*)\"|'([^']*)'|([^,]*)),[\"']?([^,\"'\\\\]*)[\"']?(?:,(i?))?\\)");

    private static final Pattern FIELD = Pattern.compile("(field|word)\\(([1-9]|-1),['\"]?([./:;=_@-])['\"]?\\)");

    /** The variables of log formats, as sample expressions. */
    private static final Map<String, String> FORMAT_VARIABLES = Map.ofEntries(
            Map.entry("ci", "src"),
            Map.entry("cp", "src_port"),
            Map.entry("fi", "dst"),
            Map.entry("fp", "dst_port"),
            Map.entry("f", "fe_name"),
            Map.entry("b", "be_name"),
            Map.entry("ST", "status"),
            Map.entry("s", "srv_name"),
            Map.entry("H", "hostname"),
            Map.entry("sslv", "ssl_fc_protocol"),
            Map.entry("sslc", "ssl_fc_cipher"),
            Map.entry("HM", "method"),
            Map.entry("HP", "path"),
            Map.entry("HPO", "path"),
            Map.entry("HU", "url"),
            Map.entry("Ts", "date"),
            Map.entry("ms", "date-ms"),
            Map.entry("ID", "unique-id"));

    /** Returns the value of a log format such as {@code https://%[hdr(host)]}, if Headgate can produce it. */
    Optional<ValueTemplate> format(String format) {
        return format(format, this::sample);
    }

    /** Returns the value of a header, which unlike a condition or a path may name the authenticated user. */
    Optional<ValueTemplate> headerValue(String format) {
        return format(format, expression -> switch (expression) {
            case "http_auth_user" -> branch.hasUser() ? FetchedSample.variable(USER) : sample(expression);
            // Unlike a constant, the variable lets listeners share their routes.
            case "dst_port" -> branch.bind().port() == 0 ? sample(expression) : FetchedSample.variable("port");
            default ->
                Optional.of(expression)
                        .filter(_ -> branch.hasOutcome())
                        .flatMap(text -> CacheActions.hitAsText(text, file.maps()))
                        .<FetchedSample>map(FetchedSample.Text::new)
                        .orElseGet(() -> sample(expression));
        });
    }

    private Optional<ValueTemplate> format(String format, Function<String, FetchedSample> samples) {
        ValueTemplate result = ValueTemplate.EMPTY;
        int end = 0;
        for (MatchResult item : FORMAT_ITEM.matcher(format).results().toList()) {
            Optional<ValueTemplate> value = item.group().equals("%%")
                    ? Optional.of(ValueTemplate.literal("%"))
                    : text(samples.apply(
                            item.group(1) != null
                                    ? item.group(1)
                                    : FORMAT_VARIABLES.getOrDefault(item.group(2), "%" + item.group(2))));
            if (value.isEmpty()) {
                line.entry().unsupported("Headgate has no variable for " + item.group() + ".");
                return value;
            }
            result = result.plus(format.substring(end, item.start())).plus(value.get());
            end = item.end();
        }
        return Optional.of(result.plus(format.substring(end)));
    }

    private Optional<ValueTemplate> text(FetchedSample sample) {
        if (!(sample instanceof FetchedSample.Version(var values))) {
            return sample.template();
        }
        var table = new OutputTable(ValueTemplate.variable("protocol"));
        for (int i = 0; i < values.size(); i++) {
            table.entry(FetchedSample.Version.PROTOCOLS.get(i), ValueTemplate.literal(values.get(i)));
        }
        return Optional.of(file.maps().add("version", table));
    }

    /** Evaluates a variable of log formats that has no fetch. */
    private FetchedSample formatVariable(String variable) {
        return switch (variable) {
            case "%ft" ->
                FetchedSample.constant(branch.frontend().name() + (branch.bind().isTls() ? "~" : ""));
            case "%HV" -> new FetchedSample.Version(List.of("HTTP/1.0", "HTTP/1.1", "HTTP/2.0", "HTTP/3.0"));
            case "%HQ" ->
                branch.query().equals(RequestBranch.QUERY) && !branch.isObscured("query")
                        ? FetchedSample.variable("?query")
                        : unavailable(variable);
            case "%si", "%sp" ->
                branch.route().has("pool") && line.is("http-response")
                        ? new FetchedSample.Text(file.maps()
                                .group(
                                        "server",
                                        "endpoint",
                                        variable.equals("%si") ? "\\[?([^\\]]*)\\]?:[0-9]+" : ".*:([0-9]+)"))
                        : unavailable(variable);
            default -> unavailable(variable);
        };
    }

    /** Evaluates a fetch and its converters. */
    FetchedSample sample(String expression) {
        if (expression.startsWith("%")) {
            return formatVariable(expression);
        }
        Matcher call = CALL.matcher(expression);
        if (!call.lookingAt()) {
            return unavailable(expression);
        }
        FetchedSample sample = fetch(call.group(1), Objects.requireNonNullElse(call.group(2), ""));
        while (call.end() < expression.length() && !(sample instanceof FetchedSample.Unavailable)) {
            if (!call.region(call.end(), expression.length()).lookingAt()) {
                return unavailable(expression);
            }
            String converter = call.group().replaceFirst(",$", "");
            Matcher map = SampleMaps.CONVERTER.matcher(converter);
            Matcher rate = StickCounters.FETCH.matcher(call.group(1));
            Matcher substitution = SUBSTITUTION.matcher(converter);
            if (map.matches()) {
                sample = lookUp(sample, map);
            } else if (substitution.matches()
                    && !REMOVES_PORT.matcher(converter).matches()
                    && !branch.isTcp()
                    && !(sample instanceof FetchedSample.Absent)) {
                sample = substitute(sample, substitution);
            } else if (FIELD.matcher(converter).matches()
                    && !branch.isTcp()
                    && !(isAuthority(sample) && REMOVES_PORT.matcher(converter).matches())
                    && !(sample instanceof FetchedSample.Absent)) {
                sample = field(sample, converter);
            } else if (rate.matches() && call.group(1).startsWith("table_") && !sample.equals(branch.source())) {
                sample = new StickCounters(file, branch, line)
                        .ofTrackedKey(sample, rate.group(2), Objects.requireNonNullElse(call.group(2), ""));
            } else if (rate.matches() && sample.equals(branch.source())) {
                sample = new StickCounters(file, branch, line)
                        .fetch(rate, Objects.requireNonNullElse(call.group(2), ""));
            } else {
                sample = convert(sample, converter);
            }
        }
        return sample;
    }

    private static boolean isAuthority(FetchedSample sample) {
        return (sample instanceof FetchedSample.Approximate(var standIn, var _) ? standIn : sample)
                        instanceof FetchedSample.Part part
                && part.subject() == Subject.AUTHORITY;
    }

    private FetchedSample substitute(FetchedSample sample, MatchResult call) {
        String search = IntStream.rangeClosed(1, 3)
                .mapToObj(call::group)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        boolean isAnchored = search.startsWith("^") && !search.contains("|");
        Optional<WholeRegex> regex = WholeRegex.ofSearch(
                (isAnchored ? search : "^(.*?)(?:" + search + ")") + "(.*)$", "i".equals(call.group(5)));
        Optional<ValueTemplate> text =
                sample.template().filter(value -> !value.toString().matches("(?s).*\\$\\{[1-9]}.*"));
        if (text.isEmpty()
                || regex.isEmpty()
                || regex.get().groups() > 9
                || sample instanceof FetchedSample.Approximate) {
            return unavailable("the converter " + call.group());
        }
        ValueTemplate result = (isAnchored ? ValueTemplate.EMPTY : ValueTemplate.variable("1"))
                .plus(call.group(4))
                .plus(ValueTemplate.variable(String.valueOf(regex.get().groups())));
        String name = text.get().equals(ValueTemplate.variable("authority")) ? SampleMaps.REPLACED_HOST : "replaced";
        return new FetchedSample.Text(
                file.maps().replaced(name, text.get(), regex.get().regex(), result));
    }

    /** Evaluates {@code field} or {@code word}, which unlike the former skips empty parts. */
    private FetchedSample field(FetchedSample sample, String converter) {
        Matcher call = FIELD.matcher(converter);
        boolean isHost = sample instanceof FetchedSample.Part part
                && (part.subject() == Subject.AUTHORITY || part.subject() == Subject.HOST);
        Optional<ValueTemplate> text = isHost && ((FetchedSample.Part) sample).folded() && !converter.contains(":")
                ? Optional.of(ValueTemplate.variable("host"))
                : sample.template().flatMap(value -> branch.withoutGroups(value, file.maps()));
        if (!call.matches()
                || text.isEmpty()
                || text.get().isLiteral()
                || sample instanceof FetchedSample.Approximate) {
            return unavailable("the converter " + converter);
        }
        String form = call.group(1).equals("word")
                ? "(?s)(?:[%1$s]*(?:[^%1$s]+[%1$s]+){%2$d}([^%1$s]*))?.*"
                : "(?s)(?:(?:[^%1$s]*[%1$s]){%2$d}([^%1$s]*))?.*";
        int index = Integer.parseInt(call.group(2));
        String last = call.group(1).equals("word")
                ? "(?s)(?:(?:.*[%1$s])?([^%1$s]+))?[%1$s]*"
                : "(?s)(?:.*[%1$s])?([^%1$s]*)";
        String regex = index < 0 ? last.formatted(call.group(3)) : form.formatted(call.group(3), index - 1);
        return new FetchedSample.Text(file.maps()
                .replaced(isHost ? SampleMaps.REPLACED_HOST : "field", text.get(), regex, ValueTemplate.variable("1")));
    }

    private FetchedSample lookUp(FetchedSample key, MatchResult map) {
        if (branch.isTcp()) {
            return unavailable(map.group() + " for a TCP connection");
        }
        return switch (key) {
            case FetchedSample.Absent _ -> key;
            case FetchedSample.Approximate(var standIn, var reason) ->
                new FetchedSample.Approximate(lookUp(standIn, map), reason);
            default -> file.maps().lookUp(key, map, file, line);
        };
    }

    /** Evaluates the fetches that read the response, in a rule for responses. */
    private FetchedSample responseFetch(String name, String argument) {
        String header = argument.toLowerCase(Locale.ROOT);
        if (name.equals("status")) {
            return FetchedSample.part(Subject.VARIABLE, name);
        }
        if (name.endsWith("hdr_cnt")) {
            return switch (responseFetch("hdr", argument)) {
                case FetchedSample.Part part ->
                    new FetchedSample.Flag(UrlComparison.isEmpty(part.name()).negate());
                case FetchedSample.Text(var text)
                when text.isLiteral() -> new FetchedSample.Flag(AclCondition.always());
                case FetchedSample.Absent _ -> new FetchedSample.Flag(AclCondition.never());
                default -> unavailable(name + " of a response");
            };
        }
        return name.endsWith("hdr") && header.matches("[\\w-]+") && !branch.isObscured("response " + header)
                ? branch.responseHeaders()
                        .edited(header)
                        .orElse(FetchedSample.part(Subject.VARIABLE, "response-header." + header))
                : unavailable(name + " of a response");
    }

    private FetchedSample fetch(String name, String argument) {
        String bare = name.replaceFirst("^req[._]", "");
        if (branch.hasOutcome() && name.matches("status|(res\\.|s)?f?hdr(_cnt)?|cook|path|url")) {
            return responseFetch(name, argument);
        }
        Matcher rate = StickCounters.FETCH.matcher(name);
        if (rate.matches()) {
            return new StickCounters(file, branch, line).fetch(rate, argument);
        }
        if (partsRead(name, argument).stream().anyMatch(branch::isObscured)) {
            return unavailable(name + " after an edit that is not translated");
        }
        return switch (bare) {
            case "path" -> branch.path();
            case "url", "pathq", "capture.req.uri" -> branch.target(/* asReceived= */ name.startsWith("capture"));
            case "base" ->
                branch.hasOriginalHeader("host")
                        ? new FetchedSample.Base(branch.path())
                        : unavailable("base after an edit of Host");
            case "query" ->
                branch.query().equals(RequestBranch.QUERY)
                        ? FetchedSample.part(Subject.VARIABLE, "query")
                        : new FetchedSample.Text(branch.query());
            case "ver" -> new FetchedSample.Version(List.of("1.0", "1.1", "2.0", "3.0"));
            // It knows no later version than 1.1.
            case "capture.req.ver" ->
                new FetchedSample.Version(List.of("HTTP/1.0", "HTTP/1.1", "HTTP/1.1", "HTTP/1.1"));
            case "fc_http_major" ->
                branch.isTcp() ? unavailable(name) : new FetchedSample.Version(List.of("1", "1", "2", "3"));
            case "baseq" ->
                text(sample("base"))
                        .flatMap(base -> formatVariable("%HQ").template().map(base::plus))
                        .<FetchedSample>map(FetchedSample.Text::new)
                        .orElse(unavailable(name));
            case "cook_cnt" ->
                sample("cook(" + argument + ")") instanceof FetchedSample.Part
                        ? new FetchedSample.Flag(
                                AclCondition.test(Subject.COOKIE, argument, List.of(AclPattern.ANYTHING)))
                        : unavailable(name);
            case "method", "capture.req.method" -> FetchedSample.part(Subject.METHOD, "");
            case "hdr", "fhdr", "hdr_cnt", "fhdr_cnt" -> header(bare, argument);
            case "url_param", "urlp" -> named(Subject.PARAMETER, name, argument);
            case "cook", "cookie" -> named(Subject.COOKIE, name, argument);
            case "src" -> branch.source();
            case "hdr_ip" -> headerAddress(argument);
            case "capture.req.hdr" -> captured(argument);
            case "date" ->
                switch (argument) {
                    case "", "0" -> new FetchedSample.Text(file.maps().group("seconds", "time", "([0-9]+).*"));
                    case "0,ms" -> new FetchedSample.Text(format("%Ts%ms").orElseThrow());
                    default -> unavailable(name);
                };
            case "date-ms" -> new FetchedSample.Text(file.maps().group("milliseconds", "time", ".*\\.([0-9]+)"));
            case "hdr_val" ->
                header("hdr", argument) instanceof FetchedSample.Part part
                                && part.name().equals("content-length")
                        ? new FetchedSample.Length()
                        : unavailable(name);
            case "src_port" -> FetchedSample.variable("client-port");
            case "unique-id", "uuid" -> FetchedSample.variable("request-id");
            case "var" -> variable(argument);
            case "res.cache_hit" ->
                branch.route().has("pool")
                        ? new FetchedSample.Flag(CacheActions.IS_HIT)
                        : FetchedSample.constant(false);
            default -> connectionFetch(bare, argument);
        };
    }

    /** Evaluates {@code var(NAME)} or {@code var(NAME,DEFAULT)}. */
    private FetchedSample variable(String argument) {
        String[] parts = argument.split(",", 2);
        FetchedSample value = branch.variable(parts[0]).orElseGet(() -> initialValue(parts[0]));
        if (parts.length == 1 || (value instanceof FetchedSample.Text(var text) && text.isLiteral())) {
            return value;
        }
        return value instanceof FetchedSample.Absent ? FetchedSample.constant(parts[1]) : unavailable(argument);
    }

    /** A variable of the process keeps the constant that the global section gives it, unless a rule changes it. */
    private FetchedSample initialValue(String variable) {
        if (variable.matches("(txn|req)\\.[\\w.]+")) {
            return branch.isObscured(OtelFilters.VARIABLES) ? unavailable(variable) : new FetchedSample.Absent();
        }
        return file.global()
                .use("set-var " + variable)
                .filter(global -> global.word(2).matches("(str|int|bool|env)\\([^()]*\\)"))
                .filter(_ -> file.sections().stream()
                        .flatMap(section -> section.ownDirectives().stream())
                        .flatMap(each -> each.words().stream())
                        .noneMatch(word -> word.contains("set-var") && word.contains("(" + variable)))
                .map(global -> sample(global.word(2)))
                .orElse(unavailable(variable));
    }

    /** Returns the parts of a request that a fetch reads, as {@link RequestBranch#obscure} names them. */
    private static List<String> partsRead(String fetch, String argument) {
        return switch (fetch.replaceFirst("^req[._]", "")) {
            case "path", "query", "method" -> List.of(fetch);
            case "url", "pathq" -> List.of("path", "query");
            case "base" -> List.of("path", "header host");
            case "url_param", "urlp" -> List.of("query");
            case "cook", "cookie" -> List.of("header cookie");
            case "hdr", "fhdr", "hdr_cnt", "fhdr_cnt", "hdr_val", "hdr_ip" ->
                List.of("header " + argument.toLowerCase(Locale.ROOT).replaceFirst(",.*", ""));
            default -> List.of();
        };
    }

    /** Evaluates the fetches that do not depend on the HTTP request. */
    private FetchedSample connectionFetch(String name, String argument) {
        BindAddress bind = branch.bind();
        return switch (name) {
            case "ssl_fc" -> FetchedSample.constant(bind.isTls());
            case "ssl_fc_has_sni" -> {
                line.entry().differs("It is translated as if every TLS client sent a server name.");
                yield bind.isTls() ? approximate(FetchedSample.constant(true), name) : FetchedSample.constant(false);
            }
            case "ssl_c_used",
                    "ssl_fc_has_crt",
                    "ssl_c_verify",
                    "ssl_c_err",
                    "ssl_c_ca_err",
                    "ssl_c_s_dn",
                    "ssl_c_i_dn",
                    "ssl_c_der",
                    "ssl_c_serial" -> certificateFetch(name, argument);
            // Headgate does not accept early data.
            case "ssl_fc_has_early" -> FetchedSample.constant(false);
            case "src_is_local" -> {
                line.entry().differs("Only loopback addresses and Unix sockets count as local.");
                var local = new AclComparison(
                        "ip",
                        /* ignoreCase= */ false,
                        List.of("127.0.0.0/8", "::1", "0.0.0.0"),
                        /* mustBeExact= */ () -> true,
                        line.entry());
                yield approximate(new FetchedSample.Flag(local.of(branch.source())), name);
            }
            case "stopping" -> {
                line.entry().differs("It never holds: a node that stops accepts no connections.");
                yield FetchedSample.constant(false);
            }
            case "fc_rcvd_proxy" ->
                bind.options().has("accept-proxy")
                                || branch.frontend()
                                        .all("tcp-request connection expect-proxy")
                                        .isEmpty()
                        ? FetchedSample.constant(bind.options().has("accept-proxy"))
                        : unavailable(name);
            case "ssl_fc_alpn" -> {
                if (!bind.isTls() || branch.isTcp()) {
                    yield bind.isTls() ? unavailable(name + " in TCP mode") : new FetchedSample.Absent();
                }
                line.entry().differs("It is http/1.1 for every client that does not use HTTP/2 or HTTP/3.");
                yield new FetchedSample.Version(List.of("http/1.1", "http/1.1", "h2", "h3"));
            }
            case "so_name" ->
                bind.options().has("name")
                        ? FetchedSample.constant(bind.options().value("name"))
                        : unavailable(name);
            case "dst" ->
                bind.options().has("accept-proxy")
                                || !branch.frontend()
                                        .all("tcp-request connection expect-proxy")
                                        .isEmpty()
                        ? unavailable("dst behind the PROXY protocol")
                        : FetchedSample.part(Subject.VARIABLE, "local-address");
            case "dst_port" ->
                file.files().unsetVariables().isStandIn(bind.port())
                        ? new FetchedSample.Text(ValueTemplate.variable("port"))
                        : FetchedSample.constant(bind.port());
            case "hostname" -> FetchedSample.variable("hostname");
            case "ssl_fc_protocol" ->
                bind.isTls() ? FetchedSample.part(Subject.VARIABLE, "tls-version") : new FetchedSample.Absent();
            case "ssl_fc_cipher" -> {
                line.entry().differs("The ciphers of TLS 1.2 have their IANA names.");
                yield FetchedSample.variable("tls-cipher");
            }
            case "fe_name" -> FetchedSample.constant(branch.frontend().name());
            case "be_name" ->
                FetchedSample.constant(
                        branch.backend().orElse(branch.frontend()).name());
            case "srv_name" ->
                branch.backend()
                        .filter(_ -> branch.hasOutcome())
                        .flatMap(BackendServer::onlyName)
                        .map(FetchedSample::constant)
                        .or(this::serverName)
                        .orElse(unavailable(name));
            case "str", "int" -> FetchedSample.constant(argument);
            case "bool" -> FetchedSample.constant(argument.matches("true|1"));
            case "always_true", "wait_end", "proto_http" -> FetchedSample.constant(true);
            case "always_false" -> FetchedSample.constant(false);
            // A connection without a server name may or may not be TLS.
            case "ssl_hello_type" ->
                branch.variable(RequestBranch.SERVER_NAME)
                                .filter(sni -> !bind.isTls() && !(sni instanceof FetchedSample.Absent))
                                .isPresent()
                        ? FetchedSample.constant(1)
                        : unavailable(name);
            case "ssl_sni" ->
                branch.isTcp() && bind.isTls()
                        ? new FetchedSample.Absent()
                        : branch.variable(RequestBranch.SERVER_NAME).orElse(unavailable(name));
            case "ssl_fc_sni" -> {
                if (branch.isTcp()) {
                    yield branch.variable(RequestBranch.SERVER_NAME)
                            .filter(_ -> bind.isTls())
                            .orElse(new FetchedSample.Absent());
                }
                line.entry().differs("Headgate uses the Host header in place of the TLS server name.");
                yield bind.isTls()
                        ? approximate(FetchedSample.part(Subject.HOST, ""), name)
                        : new FetchedSample.Absent();
            }
            case "env" -> {
                String note = HaproxyParser.environmentNote(argument, file.environment());
                line.entry().differs(note);
                String value = file.environment().get(argument);
                yield value == null
                        ? new FetchedSample.Approximate(new FetchedSample.Absent(), note)
                        : FetchedSample.constant(value);
            }
            case "rand" -> {
                line.entry().unsupported("It is translated for the median value. Use split to divide the traffic.");
                yield argument.matches("[0-9]{1,9}")
                        ? approximate(FetchedSample.constant(Integer.parseInt(argument) / 2), name)
                        : unavailable(name);
            }
            case "nbsrv", "srv_is_up" -> {
                line.entry().unsupported("It is translated as if all servers were up. Use backup endpoints instead.");
                HaproxySection backend =
                        file.backend(argument).orElse(branch.backend().orElse(branch.frontend()));
                int up = name.equals("nbsrv") ? backend.all("server").size() : 1;
                yield approximate(FetchedSample.constant(up), name);
            }
            default -> unavailable(name);
        };
    }

    /** Returns the name of the server that has responded, as a map of the addresses of all servers. */
    private Optional<FetchedSample> serverName() {
        if (!branch.route().has("pool") || !line.is("http-response")) {
            return Optional.empty();
        }
        var names = new OutputTable(ValueTemplate.variable("endpoint"));
        for (BackendServer server : BackendServer.of(branch.backend().orElseThrow())) {
            Optional<String> address =
                    server.endpoint(branch.bind().port()).filter(text -> text.matches("[1-9][0-9.]+:[0-9]+"));
            if (address.isEmpty()
                    || !server.hasFixedAddress(file)
                    || !server.line().is("server")
                    || !TextRule.FIELD_VALUE.accepts(server.name())) {
                return Optional.empty();
            }
            names.entry(address.get(), ValueTemplate.literal(server.name()));
        }
        return Optional.of(new FetchedSample.Text(file.maps().add("server-name", names)));
    }

    private FetchedSample certificateFetch(String name, String argument) {
        BindCertificates certificates = branch.certificates();
        if (name.matches("ssl_c_used|ssl_fc_has_crt")) {
            return certificates.requestsCertificates() && !certificates.requiresCertificates()
                    ? new FetchedSample.HasCertificate()
                    : FetchedSample.constant(certificates.requiresCertificates());
        } else if (name.matches("ssl_c_(verify|err|ca_err)")) {
            // A certificate with an error ends Headgate's handshake.
            return branch.bind().isTls() ? FetchedSample.constant(0) : new FetchedSample.Absent();
        } else if (!certificates.requestsCertificates()) {
            return new FetchedSample.Absent();
        } else if (!name.endsWith("_dn")) {
            return name.equals("ssl_c_der")
                    ? new FetchedSample.Binary("base64", "client-certificate.der")
                    : new FetchedSample.Binary("hex", "client-certificate.serial");
        }
        String variable = name.equals("ssl_c_s_dn") ? "client-certificate.subject" : "client-certificate.issuer";
        if (argument.matches(",0?,rfc2253")) {
            return FetchedSample.part(Subject.VARIABLE, variable);
        }
        // Without arguments, the name has OpenSSL's old format with slashes.
        return argument.matches("(?i)cn|ou?|c|l|st|dc|uid")
                ? new FetchedSample.NameAttribute(variable, argument.toUpperCase(Locale.ROOT))
                : unavailable(name + " in this format");
    }

    private FetchedSample header(String fetch, String argument) {
        String name = argument.toLowerCase(Locale.ROOT);
        Matcher occurrence = OCCURRENCE.matcher(name);
        if (fetch.equals("hdr")
                && occurrence.matches()
                && occurrence.group(2) != null
                && isOriginal(occurrence.group(1))) {
            return FetchedSample.part(
                    Subject.VARIABLE,
                    SampleMaps.variableOf(item(occurrence, "[^, ](?:[^,]*[^, ])?", ValueTemplate.EMPTY)));
        }
        if (!name.matches("[\\w-]{1,128}")) {
            return unavailable(fetch + "(" + argument + ")");
        }
        Optional<FetchedSample> edited = branch.requestHeaders().edited(name);
        if (fetch.endsWith("_cnt")) {
            return edited.map(value -> FetchedSample.constant(value instanceof FetchedSample.Absent ? 0 : 1))
                    .orElse(new FetchedSample.Count(name, fetch.equals("fhdr_cnt")));
        }
        if (edited.flatMap(FetchedSample::template)
                .filter(value -> value.uses(USER))
                .isPresent()) {
            return unavailable(name + " after it was set to the user");
        }
        if (edited.equals(Optional.of(FetchedSample.variable("host")))) {
            return new FetchedSample.Part(Subject.HOST, "", /* folded= */ true);
        }
        if (edited.equals(Optional.of(FetchedSample.variable("authority")))) {
            return FetchedSample.part(Subject.AUTHORITY, "");
        }
        return edited.orElse(
                name.equals("host")
                        ? FetchedSample.part(Subject.AUTHORITY, "")
                        : FetchedSample.part(fetch.equals("hdr") ? Subject.HEADER_ITEM : Subject.HEADER, name));
    }

    private boolean isOriginal(String header) {
        return !branch.isTcp() && branch.hasOriginalHeader(header);
    }

    private static int position(MatchResult occurrence) {
        return Integer.parseInt(Objects.requireNonNullElse(occurrence.group(2), "-1"));
    }

    private ValueTemplate item(MatchResult occurrence, String regex, ValueTemplate otherwise) {
        return file.maps().item(occurrence.group(1), position(occurrence), regex, otherwise);
    }

    private ValueTemplate address(MatchResult occurrence, boolean isStrict, ValueTemplate otherwise) {
        return file.maps().address(occurrence.group(1), position(occurrence), isStrict, otherwise);
    }

    /** Without an occurrence, an ACL tests every address of a list, and Headgate only the last. */
    private FetchedSample headerAddress(String argument) {
        Matcher occurrence = OCCURRENCE.matcher(argument.toLowerCase(Locale.ROOT));
        if (!occurrence.matches() || !isOriginal(occurrence.group(1))) {
            return unavailable("hdr_ip(" + argument + ")");
        }
        var address = FetchedSample.part(
                Subject.ADDRESS, SampleMaps.variableOf(address(occurrence, /* isStrict= */ true, ValueTemplate.EMPTY)));
        if (occurrence.group(2) != null) {
            return address;
        }
        line.entry().differs("Of several addresses in the header, only the last is read.");
        return occurrence.group(1).equals("x-forwarded-for")
                ? approximate(address, "all addresses of a list")
                : address;
    }

    /** Returns the value of {@code src} after a {@code set-src} with the address in a header. */
    Optional<ValueTemplate> sourceFrom(String expression) {
        Matcher call = Pattern.compile("(?:req\\.)?hdr(?:_ip)?\\((.*)\\)").matcher(expression);
        Matcher occurrence = OCCURRENCE.matcher(call.matches() ? call.group(1).toLowerCase(Locale.ROOT) : "");
        return occurrence.matches() && isOriginal(occurrence.group(1))
                ? branch.source().template().map(previous -> address(occurrence, expression.contains("_ip("), previous))
                : Optional.empty();
    }

    /** Returns the header in a slot of {@code capture request header}, which are numbered in source order. */
    private FetchedSample captured(String slot) {
        return branch.frontend().directives().stream()
                .filter(each -> each.is("capture request") || each.wordsFrom(1).contains("capture"))
                .skip(slot.matches("[0-9]{1,9}") ? line.number(slot) : Integer.MAX_VALUE)
                .findFirst()
                .map(each -> each.is("capture request header")
                        ? each.word(3)
                        : each.is("http-request capture") && each.words().size() == 5
                                ? each.word(2).replaceFirst("^(?:req\\.)?f?hdr\\((.*)\\)$|.*", "$1")
                                : "")
                .filter(header -> header.matches("[\\w-]{1,128}"))
                .map(header -> FetchedSample.part(Subject.HEADER, header.toLowerCase(Locale.ROOT)))
                .orElse(unavailable("capture.req.hdr(" + slot + ")"));
    }

    private FetchedSample named(Subject subject, String fetch, String name) {
        boolean isEdited = subject == Subject.COOKIE
                ? branch.requestHeaders().edited("cookie").isPresent()
                : !branch.query().equals(RequestBranch.QUERY);
        return name.matches("[\\w.-]{1,40}") && !isEdited
                ? FetchedSample.part(subject, name)
                : unavailable(fetch + "(" + name + ")");
    }

    private static FetchedSample convert(FetchedSample sample, String converter) {
        return switch (sample) {
            case FetchedSample.Absent _ -> sample;
            case FetchedSample.Binary(var encoding, var variable)
            when converter.equals(encoding) -> FetchedSample.part(Subject.VARIABLE, variable);
            case FetchedSample.Approximate(var standIn, var reason) ->
                new FetchedSample.Approximate(convert(standIn, converter), reason);
            case FetchedSample.Part part
            when converter.equals("lower") -> new FetchedSample.Part(part.subject(), part.name(), /* folded= */ true);
            case FetchedSample.Target(FetchedSample.Part _)
            when converter.matches("url_enc(\\((query)?\\))?") -> FetchedSample.variable("encoded-uri");
            case FetchedSample.Text(var text)
            when text.isLiteral()
                    && converter.equals("base64")
                    && UnsetVariables.in(text.text()).isEmpty() ->
                FetchedSample.constant(
                        Base64.getEncoder().encodeToString(text.text().getBytes(StandardCharsets.UTF_8)));
            // Headgate's conditions match every encoding of a path.
            case FetchedSample.Part part when part.subject() == Subject.PATH && converter.equals("url_dec") -> sample;
            case FetchedSample.Part part
            when part.subject() == Subject.AUTHORITY
                    && REMOVES_PORT.matcher(converter).matches() ->
                new FetchedSample.Part(Subject.HOST, "", part.folded());
            case FetchedSample.Text(var text)
            when text.isLiteral() && converter.equals("lower") ->
                FetchedSample.constant(text.text().toLowerCase(Locale.ROOT));
            case FetchedSample.Text(var text)
            when text.isLiteral() && converter.matches("iif\\([\\w-]*,[\\w-]*\\)") ->
                FetchedSample.constant(converter.split("[(,)]", -1)[text.text().equals("0") ? 2 : 1]);
            default -> unavailable("the converter " + converter);
        };
    }

    private static FetchedSample approximate(FetchedSample standIn, String fetch) {
        return new FetchedSample.Approximate(standIn, "Headgate cannot evaluate " + fetch + ".");
    }

    static FetchedSample unavailable(String what) {
        return new FetchedSample.Unavailable("Headgate cannot evaluate " + what + ".");
    }
}
