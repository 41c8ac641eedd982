package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.source.Ledger;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives a verdict to the directives that the translation has not used: those that Headgate does not need, those that it
 * lacks, and those that have no effect where they are.
 */
final class HaproxyVerdicts {

    private static final String NO_SECTION = "Headgate has no equivalent of this section.";

    /** The options that only a proxy in HTTP mode reads. */
    private static final Pattern HTTP_OPTION = Pattern.compile(
            "accept-(invalid|unsafe)-.*|checkcache|h1-case-adjust-.*|http-use-proxy-header|http[-_]proxy|http-drop-.*");

    private static final String OWN_RESPONSE = "Headgate sends its own response for such errors.";

    /** The end of the pages for 400 and 408 that come with HAProxy. */
    private static final Pattern STOCK_TEXT =
            Pattern.compile("\\n\\n<html><body><h1>40[08] [\\w -]+</h1>\\s*Your browser"
                    + " (sent an invalid request|didn't send a complete request in time)\\.\\s*</body></html>\\s*$");

    private record Rule(Pattern keyword, BiConsumer<Ledger.Entry, String> verdict, String message) {}

    /** The first rule whose expression matches the first words of a directive applies. */
    private static final List<Rule> RULES = List.of(
            unnecessary(
                    "daemon|master-worker|pidfile|chroot|user|group|[ug]id|ulimit-n|setcap|quiet|debug|node|id|guid"
                            + "|description|(no )?strict-limits|insecure-.*|external-check$|mworker-.*|zero-warning"
                            + "|localpeer|expose-\\w+-directives|set-dumpable|fd-hard-limit|default-path"
                            + "|stats bind-process|anonkey|warn-blocked-traffic-after",
                    "The service manager runs Headgate."),
            differs(
                    "hard-stop-after|grace|close-spread-time",
                    "Headgate ends its connections after the time in the key drain."),
            differs(
                    "option (http-server-close|httpclose|forceclose|http-tunnel)|http-reuse never",
                    "Headgate keeps connections open, and reuses those to endpoints for any client."),
            differs(
                    "option prefer-last-server|hash-balance-factor|fullconn",
                    "Headgate balances each request by the pool's policy alone."),
            differs(
                    "option (abortonclose|nolinger)|timeout (client|server)-fin",
                    "Headgate treats a connection that one side has closed like any other, until its timeout."),
            differs("(cli|srv)tcpka-.*|option idle-close-on-response", "Headgate has its own fixed setting."),
            differs("maxssl(conn|rate)", "Headgate limits only the connections of a listener."),
            differs("ssl-dh-param-file|tune.ssl.default-dh-param", "Headgate has no DHE ciphers."),
            differs("ssl-default-server-.*", "Headgate connects with TLS 1.2 or 1.3, and its own ciphers."),
            differs("unix-bind", "Give each Unix listener its full path and its mode."),
            unnecessary(
                    "tune\\..*|nb(proc|thread)|cpu-.*|numa-.*|thread-groups?|max(pipes|comp|zlib)\\w*"
                            + "|(max-)?spread-checks|backlog|hash-type|http-reuse|bind-process|httpclient\\..*"
                            + "|no(e?poll|evports|kqueue|splice|reuseport|getaddrinfo|ktls|-memory-trimming)"
                            + "|profiling\\..*|busy-polling|prealloc-fd|max-threads-per-group|max-session-srv-conns"
                            + "|max-keep-alive-queue|timeout tarpit|tcp-(request|response) inspect-delay"
                            + "|filter compression|option (http-keep-alive|http-no-delay|http-pretend-keepalive"
                            + "|(cli|srv)?tcpka|tcp-smart-.*|splice-.*|http-use-htx|independ[ae]nt-streams|contstats"
                            + "|socket-stats|use-small-buffers)",
                    "It only tunes HAProxy's own process."),
            unnecessary(
                    "source (0\\.0\\.0\\.0|\\*)(:0)?$|(max(conn|sess)rate|rate-limit sessions) 0"
                            + "|ocsp-update.mode off|ocsp-update.disable",
                    "It states the default."),
            unnecessary(
                    "filter trace|debug\\..*|force-cfg-parser-pause|stats-file|max-checks-per-thread|shm-stats-file.*",
                    "It only serves HAProxy's own diagnostics."),
            unnecessary("set-var(-fmt)?|option disable-h2-upgrade", "It has no effect on any request."),
            differs(
                    "option accept-(invalid-http|unsafe-violations-in-http)-request",
                    "Headgate accepts bytes above 127 in a URL, but rejects malformed headers and versions."),
            unsupported(
                    "option accept-(invalid-http|unsafe-violations-in-http)-response",
                    "Headgate responds with 502 if an endpoint's response is malformed. Fix the endpoint."),
            differs(
                    "h1-case-adjust(-file)?|option h1-case-adjust-.*",
                    "Headgate keeps the case in which it receives a header's name, and adds its own in lower case."),
            unnecessary("cluster-secret|limited-quic", "Headgate needs only a listener's http3 for QUIC."),
            unnecessary("(option )?redispatch|retries", "Headgate retries a failed connection on another endpoint."),
            differs("stats socket", "There is no runtime API. Use headgate status, drain and apply."),
            differs("stats admin", "The page is read-only. Use headgate drain."),
            differs("stats (refresh|show-.*)", "Headgate's page has no such setting."),
            unnecessary("stats", "Headgate's page does not need it."),
            unnecessary("log global", "No request is logged through it."),
            differs(
                    "log|log-format-sd|error-log-format|option log-health-checks",
                    "Headgate logs events, such as a failed health check, to standard error."),
            unnecessary("option (dontlognull|http-ignore-probes)", "Headgate logs no connection without a request."),
            differs("unique-id-format", "Headgate has its own request id."),
            unnecessary(
                    "log-.*|capture|declare|option (https?log|tcplog|dontlog-normal|log-separate-errors|logasap)",
                    "No log of the output has a use for it."),
            unnecessary("ssl-.*|(ca|crt|key)-base", "No listener or pool of the output needs it."),
            differs("(load-)?server-state-.*", "A restarted node checks its endpoints again."),
            unnecessary("dynamic-cookie-key|stick-table", "Headgate keeps the state of sessions itself."),
            differs(
                    "errorfile [0-9]+ (/dev/null|" + LocalReplies.STOCK_PAGE.pattern() + ")",
                    "Headgate sends its own short text in place of HAProxy's page."),
            unsupported(
                    "(errorfile|errorloc\\d*|http-error status) (400|408|413|414|431) (?!(.*/)?errors/[0-9]+\\.http).*",
                    OWN_RESPONSE),
            differs(
                    "errorfiles?|errorloc\\d*|http-error",
                    "No route uses the page. If Headgate has this error, it sends its own short text."),
            unnecessary("filter cache", "The rules cache-use and cache-store give the routes their cache."),
            unsupported("lua-.*", "Headgate does not run Lua."),
            unnecessary("stick|appsession", "No request reaches a server of this section."),
            unsupported("rate-limit|max(conn|sess)rate", "Use a limit with a rate."),
            unsupported("(req|rsp)i?(add|del|rep|allow|pass)", "Rewrite it as an http-request or http-response rule."),
            unnecessary(
                    "acl|http-(request|response|after-response)|tcp-(request|response) (connection|session|content)"
                            + "|use_backend|use-server|redirect|default_backend|(default-)?server|mode|maxconn|balance"
                            + "|(use-|filter )fcgi-app|cookie|retry-on|enabled|disabled|(http|tcp|external)-check"
                            + "|monitor(-uri| fail)|compression (algo|type|offload|direction response|minsize-res)"
                            + "|(con|cli|srv)timeout|timeout (connect|client|server|tunnel|check|queue|http-.*)"
                            + "|option (forwardfor|forwarded|http-buffer-request|originalto|httpchk|allbackups"
                            + "|\\w+-check|smtpchk|ssl-hello-chk)|block|unique-id-header|http-send-name-header",
                    "It has no effect on any request."),
            unnecessary("no (option|log)", "It turns off something that Headgate does not do."),
            unsupported(".*", "Headgate has no equivalent."));

    private HaproxyVerdicts() {}

    private static Rule unnecessary(String keywords, String reason) {
        return new Rule(Pattern.compile("(?:no )?(?:" + keywords + ")(?: .*)?"), Ledger.Entry::unnecessary, reason);
    }

    private static Rule differs(String keywords, String difference) {
        return new Rule(Pattern.compile("(?:" + keywords + ")(?: .*)?"), Ledger.Entry::differs, difference);
    }

    private static Rule unsupported(String keywords, String advice) {
        return new Rule(Pattern.compile("(?s)(?:" + keywords + ")(?: .*)?"), Ledger.Entry::unsupported, advice);
    }

    static void complete(HaproxySection section, HaproxyFile file) {
        Ledger.Entry header = section.header().entry();
        switch (section.kind()) {
            case "global", "defaults", "http-errors" -> byKeyword(section, file);
            case "frontend", "backend", "listen" -> {
                if (header.hasVerdict()
                        || section.all("bind").stream()
                                .anyMatch(line -> line.entry().hasVerdict())) {
                    byKeyword(section, file);
                } else {
                    whole(section, entry -> entry.unnecessary("No request reaches this section."));
                }
            }
            case "fcgi-app" -> {
                if (!header.hasVerdict()) {
                    whole(section, entry -> entry.unnecessary("No request reaches this section."));
                }
            }
            case "resolvers" -> whole(section, entry -> entry.differs("Headgate uses the system's name servers."));
            case "userlist" -> {
                if (!header.hasVerdict()) {
                    whole(section, entry -> entry.unnecessary("No authenticator of the output uses it."));
                }
            }
            case "crt-store" -> whole(section, entry -> entry.unnecessary("No listener uses it."));
            case "peers" ->
                whole(
                        section,
                        entry -> entry.differs(
                                "Nodes exchange no stick tables. Give a rate limit scope: global to share it."));
            case "cache" ->
                whole(section, entry -> {
                    if (!entry.hasVerdict()) {
                        entry.unnecessary("No route of the output depends on it.");
                    }
                });
            case "mailers", "ring" -> {
                boolean isUsed = isNamed(section, file);
                whole(section, entry -> {
                    if (isUsed) {
                        entry.unsupported(NO_SECTION);
                    } else {
                        entry.unnecessary("No directive uses this section.");
                    }
                });
            }
            default -> whole(section, entry -> entry.unsupported(NO_SECTION));
        }
    }

    private static Stream<HaproxyDirective> directives(HaproxyFile file) {
        return file.sections().stream().flatMap(section -> section.ownDirectives().stream());
    }

    /** Returns whether a directive refers to a ring or a list of mailers. */
    private static boolean isNamed(HaproxySection section, HaproxyFile file) {
        return directives(file)
                .anyMatch(line -> section.kind().equals("ring")
                        ? line.words().stream().anyMatch(word -> word.endsWith(section.name()))
                        : line.words().contains(section.name()) && line.words().contains("mailers"));
    }

    /** Returns whether a directive configures something that the file never switches on. */
    private static boolean isIdle(HaproxyDirective line, HaproxyFile file) {
        String keyword = line.word(0);
        if (line.is("option")
                && line.words().size() > 1
                && HTTP_OPTION.matcher(line.word(1)).matches()) {
            return file.sections("frontend", "backend", "listen").stream()
                    .noneMatch(proxy -> proxy.all("option").contains(line) && proxy.isHttp());
        }
        if (keyword.matches("errorfiles?|errorloc\\d*|http-error")) {
            return file.sections("frontend", "backend", "listen").stream().noneMatch(HaproxySection::isHttp);
        }
        String required = keyword.equals("email-alert")
                ? "email-alert mailers .*"
                : keyword.equals("lua-prepend-path")
                        ? "lua-load.*"
                        : keyword.startsWith("h1-case-adjust") ? "option h1-case-adjust-.*" : "";
        return !required.isEmpty()
                && directives(file)
                        .noneMatch(other -> String.join(" ", other.words()).matches(required));
    }

    /** Checks the content, because a custom page often replaces the stock one under the same name. */
    static boolean isCustomPageForBadRequests(HaproxyDirective line, HaproxyFile file) {
        return line.is("errorfile")
                && line.words().size() == 3
                && line.word(1).matches("400|408|413|414|431")
                && file.findPage(line.word(2), line).isPresent()
                && file.page(line.word(2), line)
                        .filter(page ->
                                page.isBlank() || STOCK_TEXT.matcher(page).find())
                        .isEmpty();
    }

    private static void whole(HaproxySection section, Consumer<Ledger.Entry> verdict) {
        verdict.accept(section.header().entry());
        section.ownDirectives().forEach(line -> verdict.accept(line.entry()));
    }

    private static void byKeyword(HaproxySection section, HaproxyFile file) {
        section.header().entry().translated();
        for (HaproxyDirective line : section.ownDirectives()) {
            if (section.kind().matches("frontend|backend|listen")
                    && !section.isHttp()
                    && !line.entry().hasVerdict()
                    && line.word(0).matches("(req|rsp)i?(add|rep)|stats")) {
                line.entry().unnecessary("HAProxy ignores it in TCP mode.");
            } else if (!line.entry().hasVerdict() && (LegacyRules.action(line).isPresent() || isIdle(line, file))) {
                line.entry().unnecessary("It has no effect on any request.");
            } else if (!line.entry().hasVerdict() && isCustomPageForBadRequests(line, file)) {
                line.entry().unsupported(OWN_RESPONSE);
            } else if (!line.entry().hasVerdict() || line.is("stats admin")) {
                String text = String.join(" ", line.words()).replaceAll("\\s", " ");
                RULES.stream()
                        .filter(rule -> rule.keyword().matcher(text).matches())
                        .findFirst()
                        .ifPresent(rule -> rule.verdict().accept(line.entry(), rule.message()));
            }
        }
    }
}
