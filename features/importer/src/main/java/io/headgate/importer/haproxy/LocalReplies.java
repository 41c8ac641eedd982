package io.headgate.importer.haproxy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.haproxy.syntax.KeywordOptions;
import io.headgate.importer.haproxy.syntax.KeywordOptions.Option;
import io.headgate.importer.header.HeaderText;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.ErrorPageEntry;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.UniqueNames;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.Ledger;
import io.headgate.proxy.template.Template;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the responses that HAProxy generates itself: denials, redirects and error pages. Used for one import. */
final class LocalReplies {
    static final String AFTER_RESPONSE = "http-after-response";
    static final int TOO_MANY_REQUESTS = 429;
    private static final int MAX_BODY_CHARACTERS = 65_536;
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([2-5][0-9][0-9]).*");

    /** The pages that come with HAProxy, which only repeat the status. */
    static final Pattern STOCK_PAGE =
            Pattern.compile("((/usr/local)?/etc/haproxy/error(s|files)|/usr/share/haproxy)/[0-9]{3}\\.http");

    private static final Pattern STOCK_BODY = Pattern.compile("(?s)<html><body><h1>[0-9]{3} [^<]*</h1>[^<]*</body>.*");

    /** The statuses with which Headgate reports that it has no response of an endpoint to send. */
    private static final List<Integer> GATEWAY_ERRORS = List.of(500, 502, 503, 504);

    /** The statuses for requests that cannot be read. */
    private static final List<Integer> REQUEST_ERRORS = List.of(400, 408, 414, 431);

    private record Reply(OutputMap action, Map<String, ValueTemplate> headers) {
        static Reply of(int status) {
            return new Reply(OutputMap.of("respond", OutputMap.of("status", status)), new LinkedHashMap<>());
        }

        /** Makes a file the body. It replaces an empty response as an error page, which only some statuses can have. */
        Reply withFile(Path body) {
            OutputMap respond = action.map("respond");
            Object status = Objects.requireNonNull(respond.get("status"));
            boolean isReplaced = status instanceof Long number && number >= 300;
            OutputMap page = OutputMap.of("status", isReplaced ? status : 404).put("file", body.toString());
            Optional.ofNullable(respond.get("content-type")).ifPresent(type -> page.put("content-type", type));
            action.put("respond", OutputMap.of("status", isReplaced ? status : 404))
                    .put("error-pages", List.of(isReplaced ? page : page.put("as", status)));
            return this;
        }

        boolean allowsBody() {
            return !(action.map("respond").get("status") instanceof Long status
                    && Set.of(204L, 205L, 304L).contains(status));
        }
    }

    private final HaproxyFile file;
    private final Map<HaproxyDirective, Optional<Reply>> pages = new HashMap<>();
    private final Map<HaproxySection, List<HaproxyDirective>> errorDirectives = new HashMap<>();
    private final Map<OutputMap, String> internalRoutes = new LinkedHashMap<>();
    private final UniqueNames routeNames;

    LocalReplies(HaproxyFile file, UniqueNames routeNames) {
        this.file = file;
        this.routeNames = routeNames;
    }

    /** Ends a branch with the response of {@code deny} or {@code return}. */
    void reply(RequestBranch branch, HaproxyDirective action, int defaultStatus) {
        send(branch, action.word(0), parse(branch, action, defaultStatus));
    }

    /** Ends a branch that has no backend or no server. */
    void unavailable(RequestBranch branch) {
        Optional<Reply> page = branch.backend()
                .flatMap(HaproxySection::spare)
                .map(spare -> spareReply(branch, spare))
                .or(() -> errorPage(branch, 503));
        send(branch, "unavailable", page.orElse(Reply.of(503)));
    }

    /** Returns the fixed response of the backend that stands in for the branch's own. */
    private Reply spareReply(RequestBranch branch, HaproxySection spare) {
        RequestBranch diverted = branch.copy();
        diverted.enter(spare);
        return diverted.nextRule()
                .map(ProxyRule::action)
                .filter(HaproxyDirective::isFixedResponse)
                .map(action -> fixedReply(diverted, action, 403))
                .or(() -> errorPage(diverted, 503))
                .orElse(Reply.of(503));
    }

    /** Returns the response of an action for which {@link HaproxyDirective#isFixedResponse} holds. */
    private Reply fixedReply(RequestBranch branch, HaproxyDirective action, int denyStatus) {
        if (!action.is("redirect")) {
            return parse(branch, action, action.is("deny") ? denyStatus : 200);
        }
        var options = KeywordOptions.of(action, 1, Pattern.compile("location|code"));
        return redirect(
                options.get("code").map(Option::number).orElse(302),
                ValueTemplate.literal(options.value("location")),
                action.entry());
    }

    void monitor(RequestBranch branch) {
        Reply ready = Reply.of(200);
        ready.action()
                .map("respond")
                .put("body", "<html><body><h1>200 OK</h1>\nService ready.\n</body></html>\n")
                .put("content-type", "text/html");
        ready.headers().put("cache-control", ValueTemplate.literal("no-cache"));
        send(branch, "monitor", errorPage(branch, 200).orElse(ready));
    }

    private static void send(RequestBranch branch, String name, Reply reply) {
        reply.headers().forEach(branch.responseHeaders()::set);
        branch.decide(name, reply.action().copy(), AFTER_RESPONSE);
    }

    private Reply parse(RequestBranch branch, HaproxyDirective action, int defaultStatus) {
        var samples = new SampleExpressions(file, branch, action);
        int status = defaultStatus;
        boolean usesErrorPage = !action.is("return");
        Reply reply = Reply.of(status);
        OutputMap respond = reply.action().map("respond");
        Path bodyFile = null;
        for (int i = 1; i < action.words().size(); i++) {
            String keyword = action.word(i);
            if (keyword.equals("default-errorfiles")) {
                usesErrorPage = true;
                continue;
            }
            String value = action.word(++i);
            switch (keyword) {
                case "status", "deny_status" -> {
                    status = action.number(value);
                    if (status < 200 || status > 599) {
                        throw action.error("status " + value + " (expected: 200..599)");
                    }
                    respond.put("status", status);
                }
                case "content-type" -> setType(reply, value, action.entry());
                case "hdr" ->
                    samples.format(action.word(++i).strip())
                            .ifPresent(text -> addHeader(reply, value, text, action.entry()));
                case "errorfile" -> {
                    return rawResponse(action, value, status).orElse(reply);
                }
                case "file" -> {
                    Optional<String> body =
                            file.page(value, action).filter(text -> text.length() <= MAX_BODY_CHARACTERS);
                    body.ifPresent(text -> respond.put("body", text));
                    bodyFile = body.isPresent()
                            ? null
                            : file.findPage(value, action).orElse(file.path(value, action));
                }
                default -> body(keyword, value, samples).ifPresent(body -> respond.put("body", body));
            }
        }
        if (!reply.allowsBody()) {
            return withoutBody(reply, action.entry());
        }
        if (bodyFile != null) {
            action.entry().differs("Headgate reads " + bodyFile + " when it runs. It may have 1 MiB.");
            return reply.withFile(bodyFile);
        }
        return usesErrorPage && !respond.has("body") && !action.is("http-error")
                ? errorPage(branch, status).orElse(reply)
                : reply;
    }

    private static Reply withoutBody(Reply reply, Ledger.Entry entry) {
        OutputMap respond = reply.action().map("respond");
        if (respond.has("body") && !"".equals(respond.get("body"))) {
            entry.differs("A response with this status has no body.");
        }
        respond.remove("body");
        return reply;
    }

    private static void setType(Reply reply, String type, Ledger.Entry entry) {
        if (TextRule.CONTENT_TYPE.accepts(type)) {
            reply.action().map("respond").put("content-type", type);
        } else {
            entry.unsupported("The content type must be a media type such as text/plain.");
        }
    }

    private static void addHeader(Reply reply, String name, ValueTemplate value, Ledger.Entry entry) {
        String header = name.toLowerCase(Locale.ROOT);
        if (!TextRule.TOKEN.accepts(header) || header.equals("host") || !AcceptedValues.isHeaderValue(value)) {
            entry.unsupported(HeaderText.ADVICE);
        } else if (!HeaderActions.HOP_BY_HOP.matcher(header).matches()) {
            reply.headers()
                    .merge(header, value, (first, next) -> first.plus(", ").plus(next));
        }
    }

    private Optional<ValueTemplate> body(String keyword, String value, SampleExpressions samples) {
        Optional<String> text = switch (keyword) {
            case "string", "lf-string" -> Optional.of(value);
            case "lf-file" -> file.page(value, samples.line());
            default -> Optional.empty();
        };
        text = text.filter(body -> body.length() <= MAX_BODY_CHARACTERS);
        if (text.isEmpty()) {
            samples.line()
                    .entry()
                    .unsupported("The body is left out. It must be on this machine, and have at most 64 KiB.");
        }
        return keyword.startsWith("lf-") ? text.flatMap(samples::format) : text.map(ValueTemplate::literal);
    }

    /** Returns the response that replaces an error of this status, unless it is HAProxy's own. */
    private Optional<Reply> errorPage(RequestBranch branch, int status) {
        return errorDirective(branch, status).flatMap(line -> cachedPage(branch, line, status));
    }

    private Optional<Reply> cachedPage(RequestBranch branch, HaproxyDirective line, int status) {
        return pages.computeIfAbsent(line, _ -> page(branch, line, status));
    }

    private Optional<HaproxyDirective> errorDirective(RequestBranch branch, int status) {
        for (HaproxySection section : branch.sections()) {
            for (HaproxyDirective line : errorDirectives.computeIfAbsent(section, LocalReplies::errorDirectives)) {
                Optional<HaproxyDirective> page = pageDirective(line, String.valueOf(status));
                if (page.isPresent()) {
                    return page;
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the directives that may configure an error page, the last first. */
    private static List<HaproxyDirective> errorDirectives(HaproxySection section) {
        return section.directives().reversed().stream()
                .filter(line -> line.word(0).startsWith("error") || line.is("http-error"))
                .toList();
    }

    private Optional<HaproxyDirective> pageDirective(HaproxyDirective line, String status) {
        if (line.is("errorfiles")
                && (line.words().size() == 2 || line.wordsFrom(2).contains(status))) {
            line.entry().translated();
            return file.sections("http-errors").stream()
                    .filter(section -> section.name().equals(line.word(1)))
                    .flatMap(section -> section.all("errorfile " + status).stream())
                    .findFirst();
        }
        boolean applies = line.word(0).matches("errorfile|errorloc(30[23])?")
                && line.word(1).equals(status);
        return applies || line.is("http-error status " + status) ? Optional.of(line) : Optional.empty();
    }

    private Optional<Reply> page(RequestBranch branch, HaproxyDirective line, int status) {
        Optional<Reply> page = switch (line.word(0)) {
            case "errorfile" -> rawResponse(line, line.word(2), status);
            case "http-error" -> Optional.of(parse(branch, line, status));
            default ->
                Optional.of(redirect(
                        line.is("errorloc303") ? 303 : 302, ValueTemplate.literal(line.word(2)), line.entry()));
        };
        page.ifPresent(reply -> {
            line.entry().translated();
            reply.action().source(line.entry());
        });
        return page;
    }

    /** Reads a file with a whole HTTP response. */
    private Optional<Reply> rawResponse(HaproxyDirective line, String name, int status) {
        Optional<String> text = file.page(name, line);
        String[] parts = text.orElse("").split("\n\n", 2);
        String body = parts.length == 2 ? parts[1] : "";
        List<String> head = List.of(parts[0].split("\n", -1));
        if (name.equals("/dev/null")
                || text.filter(String::isBlank).isPresent()
                || (STOCK_PAGE.matcher(name).matches()
                        && !HaproxyVerdicts.isCustomPageForBadRequests(line, file)
                        && (text.isEmpty() || STOCK_BODY.matcher(body).matches()))) {
            return Optional.empty();
        }
        if (text.isEmpty()) {
            Path page = bodyFile(name, line);
            line.entry()
                    .differs("It is not a text file on this machine. Save its body, without the status line"
                            + " and the headers, as "
                            + page + "."
                            + (REQUEST_ERRORS.contains(status)
                                    ? ""
                                    : " If its status is not " + status + ", set the page's as."));
            return Optional.of(Reply.of(status).withFile(page));
        }
        Matcher statusLine = STATUS_LINE.matcher(head.getFirst());
        if (!statusLine.matches()) {
            line.entry()
                    .differs("The file has no status line, so all of it is sent as HTML with the status " + status
                            + ".");
            body = text.get();
            head = List.of("", "content-type: text/html");
        }
        Reply reply = Reply.of(statusLine.matches() ? Integer.parseInt(statusLine.group(1)) : status);
        reply.action().map("respond").put("body", body);
        for (String header : head.subList(1, head.size())) {
            String[] field = header.split(":", 2);
            if (field.length == 2 && field[0].equalsIgnoreCase("content-type")) {
                setType(reply, field[1].strip(), line.entry());
            } else if (field.length == 2) {
                addHeader(reply, field[0], ValueTemplate.literal(field[1].strip()), line.entry());
            }
        }
        if (!reply.allowsBody()) {
            return Optional.of(withoutBody(reply, line.entry()));
        }
        if (body.length() > MAX_BODY_CHARACTERS) {
            Path page = bodyFile(name, line);
            line.entry()
                    .differs("It has more than 64 KiB. Save its body, of up to 1 MiB, as " + page
                            + ". Errors of a pool get only its content type, and no other header.");
            return Optional.of(reply.withFile(page));
        }
        return Optional.of(reply);
    }

    /** Returns the name of the file in which the user has to save the body of a response. */
    private Path bodyFile(String name, HaproxyDirective line) {
        return file.path(name.endsWith(".http") ? name.replaceFirst("http$", "html") : name + ".body", line);
    }

    /** Adds the {@code error-pages} of a route that forwards. Each page is an internal route. */
    void addErrorPages(RequestBranch branch, OutputMap route) {
        for (int status : GATEWAY_ERRORS) {
            Optional<HaproxySection> spare = branch.backend().flatMap(HaproxySection::spare);
            if (status == 503 && spare.isPresent()) {
                route.add(
                        "error-pages",
                        replacing(
                                status,
                                spareReply(branch, spare.get()),
                                spare.get().header().entry()));
                continue;
            }
            errorDirective(branch, status)
                    .flatMap(line ->
                            cachedPage(branch, line, status).map(reply -> replacing(status, reply, line.entry())))
                    .ifPresent(page -> route.add("error-pages", page));
        }
    }

    /** Adds the {@code error-pages} of a listener, for requests that cannot be read. */
    void addListenerPages(RequestBranch start, OutputMap listener) {
        for (int status : REQUEST_ERRORS) {
            errorDirective(start, status)
                    .flatMap(line ->
                            cachedPage(start, line, status).flatMap(reply -> listenerPage(status, reply, line.entry())))
                    .ifPresent(page -> listener.add("error-pages", page));
        }
    }

    private static Optional<OutputMap> listenerPage(int status, Reply reply, Ledger.Entry entry) {
        OutputMap action = reply.action().copy();
        OutputMap inFile = action.get("error-pages") instanceof List<?> list && list.getFirst() instanceof OutputMap own
                ? own
                : null;
        OutputMap content = inFile == null ? action.map("respond") : inFile;
        Object body = Objects.requireNonNullElse(content.get("body"), "");
        if (action.has("redirect") || reply.headers().containsKey("location") || body instanceof OutputMap) {
            entry.unsupported("A request that cannot be read can get only a fixed page, and no redirect.");
            return Optional.empty();
        }
        entry.differs("Headgate also sends it for a malformed or late head, where HAProxy 3.0 sends its own page.");
        if (!Objects.equals(content.get(content.has("as") ? "as" : "status"), (long) status)) {
            entry.differs("A request that cannot be read gets the page with the status " + status + ".");
        }
        if (!reply.headers().isEmpty()) {
            entry.differs("A request that cannot be read gets the page without "
                    + String.join(", ", reply.headers().keySet()) + ".");
        }
        OutputMap page = OutputMap.of("status", status);
        Optional.ofNullable(content.get("content-type")).ifPresent(type -> page.put("content-type", type));
        return Optional.of(
                inFile == null ? page.put("body", body) : page.put("file", Objects.requireNonNull(inFile.get("file"))));
    }

    /** Returns the entry of {@code error-pages} that replaces a limit's 429 with the page of a rule, if it has one. */
    Optional<OutputMap> rejection(RequestBranch branch, HaproxyDirective action) {
        // The samples in such a response are usually the counters, for which Headgate has no variables.
        if (action.word(0).matches("reject|silent-drop")
                || action.words().stream().anyMatch(word -> word.contains("%["))) {
            return Optional.empty();
        }
        return Optional.of(parse(branch, action, action.is("tarpit") ? 500 : 403))
                .filter(reply -> !reply.headers().isEmpty()
                        || reply.action().has("redirect")
                        || reply.action().has("error-pages")
                        || reply.action().map("respond").has("body"))
                .map(reply -> replacing(TOO_MANY_REQUESTS, reply, action.entry()));
    }

    /** Returns the entry of {@code error-pages} for a rule that replaces responses with these statuses. */
    Optional<OutputMap> replacement(RequestBranch branch, HaproxyDirective action, List<Integer> statuses) {
        // The page is the response to another request, which knows nothing of the endpoint's.
        if (!action.isFixedResponse()) {
            return Optional.empty();
        }
        Reply reply = fixedReply(branch, action, 502);
        action.entry()
                .differs("It also replaces Headgate's own errors with these statuses,"
                        + " and http-after-response does not edit the page.");
        OutputMap entry = replacing(statuses.getFirst(), reply, action.entry());
        if (!entry.has("as")) {
            entry.put("as", statuses.getFirst());
        }
        return Optional.of(entry.put("status", ranges(statuses)).put("from-endpoints", true));
    }

    /** Returns ascending statuses with each run as a range, such as {@code 500-599}. */
    private static List<Object> ranges(List<Integer> statuses) {
        List<Object> ranges = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < statuses.size(); i++) {
            if (i + 1 == statuses.size() || statuses.get(i + 1) > statuses.get(i) + 1) {
                ranges.add(start == i ? statuses.get(i) : statuses.get(start) + "-" + statuses.get(i));
                start = i + 1;
            }
        }
        return ranges;
    }

    private OutputMap replacing(int status, Reply reply, Ledger.Entry source) {
        if (reply.action().get("error-pages") instanceof List<?> list && list.getFirst() instanceof OutputMap own) {
            OutputMap entry = own.copy().put("status", status);
            Object sent = Objects.requireNonNull(own.get(own.has("as") ? "as" : "status"));
            return sent.equals((long) status) ? entry : entry.put("as", sent);
        }
        OutputMap page = reply.action().copy();
        reply.headers().forEach(page.map("headers").map("response").map("set")::put);
        return ErrorPageEntry.of(
                status,
                page,
                () -> internalRoutes.computeIfAbsent(page, _ -> routeNames.claim("error-" + status)),
                source::differs);
    }

    /** Returns the internal routes that the entries of {@code error-pages} refer to. */
    List<OutputMap> internalRoutes() {
        return internalRoutes.entrySet().stream()
                .map(page -> OutputMap.of("name", page.getValue())
                        .put("internal", true)
                        .putAll(page.getKey()))
                .toList();
    }

    /** Ends a branch with a redirect. One whose target is unknown may lead to a login, so it becomes a denial. */
    void redirect(RequestBranch branch, HaproxyDirective action) {
        var options = KeywordOptions.of(action, 1, Pattern.compile("location|prefix|scheme|code|(set|clear)-cookie"));
        options.account(Pattern.compile(
                "location|prefix|scheme|code|(set|clear)-cookie|drop-query|append-slash" + "|keep-query"));
        var samples = new SampleExpressions(file, branch, action);
        // HAProxy sends the location as it is, so a line break in it starts another header.
        List<String> lines = List.of(options.value("location").split("\r?\n", -1));
        Optional<ValueTemplate> location =
                options.has("location") ? samples.format(lines.getFirst()) : prefixedLocation(options, samples);
        if (location.isEmpty()) {
            branch.deny(action.entry(), "Headgate has no variables for the target of this redirect.");
            return;
        }
        int status = options.get("code").map(Option::number).orElse(302);
        if (!Set.of(301, 302, 303, 307, 308).contains(status)) {
            throw action.error("code " + status + " (expected: 301, 302, 303, 307 or 308)");
        }
        ValueTemplate target = location.get();
        if (options.has("keep-query") && options.has("location")) {
            if (!branch.query().equals(RequestBranch.QUERY)) {
                action.entry().differs("It keeps the query that the client sent.");
            }
            target = target.plus(ValueTemplate.variable(lines.getFirst().contains("?") ? "&query" : "?query"));
        }
        Reply reply = redirect(status, target, action.entry());
        for (String line : lines.subList(1, lines.size())) {
            String[] field = line.split(":", 2);
            if (field.length == 2 && !field[0].matches("(?i)location|content-type")) {
                samples.format(field[1].strip()).ifPresent(value -> addHeader(reply, field[0], value, action.entry()));
            } else {
                action.entry().unsupported("Only further headers may follow a line break in the location.");
            }
        }
        options.get("set-cookie").ifPresent(cookie -> addCookie(reply, cookie, "; path=/;"));
        options.get("clear-cookie").ifPresent(cookie -> addCookie(reply, cookie, "; path=/; Max-Age=0;"));
        send(branch, "redirect", reply);
    }

    private static void addCookie(Reply reply, Option cookie, String attributes) {
        addHeader(reply, "set-cookie", ValueTemplate.literal(cookie.value() + attributes), cookie.entry());
    }

    private static Optional<ValueTemplate> prefixedLocation(KeywordOptions options, SampleExpressions samples) {
        String start = options.has("scheme")
                ? options.value("scheme") + "://%[req.hdr(host)]"
                : options.value("prefix").replaceFirst("^/$", "");
        if (options.has("append-slash")) {
            if (!options.has("drop-query")) {
                options.get("append-slash").orElseThrow().entry().differs("The query is dropped.");
            }
            return samples.format(start + "%[path]/");
        }
        return samples.format(start + (options.has("drop-query") ? "%[path]" : "%[pathq]"));
    }

    private static Reply redirect(int status, ValueTemplate target, Ledger.Entry entry) {
        ValueTemplate location = HeaderText.location(target, entry);
        boolean isUrl = !HeaderText.needsPlainHeader(location)
                && AcceptedValues.accepts(Template.Kind.LOCATION, location)
                && location.toString().matches("(https?://|/(?!/)|\\$\\{(uri|path|map\\.[\\w-]+)}).*");
        Reply reply = isUrl
                ? new Reply(
                        OutputMap.of("redirect", OutputMap.of("status", status).put("location", location)),
                        new LinkedHashMap<>())
                : Reply.of(status);
        if (!isUrl) {
            addHeader(reply, "location", location, entry);
        }
        if (status != 301 && status != 308) {
            reply.headers().put("cache-control", ValueTemplate.literal("no-cache"));
        }
        return reply;
    }
}
