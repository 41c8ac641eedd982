package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.KeywordOptions.Option;
import io.headgate.importer.header.HeaderText;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.UniqueNames;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.Ledger;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the responses that HAProxy generates itself: denials, redirects and error pages. Used for one import. */
final class LocalReplies {
    static final String AFTER_RESPONSE = "http-after-response";
    private static final int MAX_BODY_CHARACTERS = 65_536;
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([2-5][0-9][0-9]).*");

    /** The pages that come with HAProxy, which only repeat the status. */
    static final Pattern STOCK_PAGE =
            Pattern.compile("((/usr/local)?/etc/haproxy/error(s|files)|/usr/share/haproxy)/[0-9]{3}\\.http");

    private static final Pattern STOCK_BODY = Pattern.compile("(?s)<html><body><h1>[0-9]{3} [^<]*</h1>[^<]*</body>.*");

    /** The statuses with which Headgate reports that it got no response from an endpoint. */
    private static final List<Integer> GATEWAY_ERRORS = List.of(502, 503, 504);

    private record Reply(OutputMap action, Map<String, ValueTemplate> headers) {
        static Reply of(int status) {
            return new Reply(OutputMap.of("respond", OutputMap.of("status", status)), new LinkedHashMap<>());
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
        send(branch, "unavailable", errorPage(branch, 503).orElse(Reply.of(503)));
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
                    respond.put("status", status);
                }
                case "content-type" -> setType(reply, value, action.entry());
                case "hdr" ->
                    samples.format(action.word(++i)).ifPresent(text -> addHeader(reply, value, text, action.entry()));
                case "errorfile" -> {
                    return rawResponse(action, value).orElse(reply);
                }
                default -> body(keyword, value, samples).ifPresent(body -> respond.put("body", body));
            }
        }
        return usesErrorPage && !respond.has("body") && !action.is("http-error")
                ? errorPage(branch, status).orElse(reply)
                : reply;
    }

    private static void setType(Reply reply, String type, Ledger.Entry entry) {
        if (HeaderText.isMediaType(type)) {
            reply.action().map("respond").put("content-type", type);
        } else {
            entry.unsupported("The content type must be a media type such as text/plain.");
        }
    }

    private static void addHeader(Reply reply, String name, ValueTemplate value, Ledger.Entry entry) {
        String header = name.toLowerCase(Locale.ROOT);
        if (!HeaderText.isName(header) || !HeaderText.isValue(value)) {
            entry.unsupported(HeaderText.ADVICE);
        } else if (!HeaderActions.HOP_BY_HOP.matcher(header).matches()) {
            reply.headers()
                    .merge(header, value, (first, next) -> first.plus(", ").plus(next));
        }
    }

    private Optional<ValueTemplate> body(String keyword, String value, SampleExpressions samples) {
        Optional<String> text = switch (keyword) {
            case "string", "lf-string" -> Optional.of(value);
            case "file", "lf-file" -> file.read(value, samples.line());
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
        for (HaproxySection section : branch.sections()) {
            for (HaproxyDirective line : errorDirectives.computeIfAbsent(section, LocalReplies::errorDirectives)) {
                Optional<HaproxyDirective> page = pageDirective(line, String.valueOf(status));
                if (page.isPresent()) {
                    return pages.computeIfAbsent(page.get(), found -> page(branch, found, status));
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
            case "errorfile" -> rawResponse(line, line.word(2));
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
    private Optional<Reply> rawResponse(HaproxyDirective line, String name) {
        String[] parts = file.read(name, line).orElse("").split("\n\n", 2);
        String body = parts.length == 2 ? parts[1] : "";
        List<String> head = List.of(parts[0].split("\n", -1));
        if (STOCK_PAGE.matcher(name).matches()
                && (parts[0].isEmpty() || STOCK_BODY.matcher(body).matches())) {
            return Optional.empty();
        }
        Matcher statusLine = STATUS_LINE.matcher(head.getFirst());
        if (!statusLine.matches() || body.length() > MAX_BODY_CHARACTERS) {
            line.entry().unsupported("The file must be on this machine, and hold a response of at most 64 KiB.");
            return Optional.empty();
        }
        Reply reply = Reply.of(Integer.parseInt(statusLine.group(1)));
        reply.action().map("respond").put("body", body);
        for (String header : head.subList(1, head.size())) {
            String[] field = header.split(":", 2);
            if (field.length == 2 && field[0].equalsIgnoreCase("content-type")) {
                setType(reply, field[1].strip(), line.entry());
            } else if (field.length == 2) {
                addHeader(reply, field[0], ValueTemplate.literal(field[1].strip()), line.entry());
            }
        }
        return Optional.of(reply);
    }

    /** Adds the {@code error-pages} of a route that forwards. Each page is an internal route. */
    void addErrorPages(RequestBranch branch, OutputMap route) {
        for (int status : GATEWAY_ERRORS) {
            errorPage(branch, status).ifPresent(reply -> {
                OutputMap page = reply.action().copy();
                reply.headers().forEach(page.map("headers").map("response").map("set")::put);
                String name = internalRoutes.computeIfAbsent(page, _ -> routeNames.claim("error-" + status));
                route.add(
                        "error-pages",
                        OutputMap.of("status", status)
                                .put("internal-redirect", OutputMap.of("route", name))
                                .put("as", "target"));
            });
        }
    }

    /** Returns the internal routes that {@link #addErrorPages} has referred to. */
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
        options.account(Pattern.compile("location|prefix|scheme|code|(set|clear)-cookie|drop-query|append-slash"));
        var samples = new SampleExpressions(file, branch, action);
        // HAProxy sends the location as it is, so a line break in it starts another header.
        List<String> lines = List.of(options.value("location").split("\r?\n", -1));
        Optional<ValueTemplate> location =
                options.has("location") ? samples.format(lines.getFirst()) : prefixedLocation(options, samples);
        if (location.isEmpty()) {
            branch.deny(action.entry(), "Headgate has no variables for the target of this redirect.");
            return;
        }
        Reply reply = redirect(options.get("code").map(Option::number).orElse(302), location.get(), action.entry());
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
                && location.toString().matches("(https?://|/(?!/)|\\$\\{(uri|path|map\\.[\\w-]+)}).*");
        Reply reply = isUrl
                ? new Reply(
                        OutputMap.of("redirect", OutputMap.of("status", status).put("location", location)),
                        new LinkedHashMap<>())
                : Reply.of(status);
        if (!isUrl) {
            reply.headers().put("location", location);
        }
        if (status != 301 && status != 308) {
            reply.headers().put("cache-control", ValueTemplate.literal("no-cache"));
        }
        return reply;
    }
}
