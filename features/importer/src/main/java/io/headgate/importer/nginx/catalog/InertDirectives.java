package io.headgate.importer.nginx.catalog;

import static io.headgate.importer.nginx.catalog.DirectiveCatalog.pattern;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxValues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the directives that have no effect in nginx: the settings of modules that are switched off, and the definitions
 * of variables that nothing reads. Stateless.
 */
public final class InertDirectives {
    /** A feature of nginx, with the settings that do nothing until another directive uses it. */
    private record Feature(Pattern settings, Predicate<NginxDirective> isTurnedOnBy, String reason) {
        Feature(String settings, String switches, String reason) {
            this(pattern(settings), isOn(pattern(switches)), reason);
        }

        /** A module whose settings start with the name of the directive that uses it. */
        Feature(String directive) {
            this(directive + "_*", directive, "no block uses " + directive);
        }

        private static Predicate<NginxDirective> isOn(Pattern names) {
            return it -> names.matcher(it.name()).matches() && !it.args().contains("off");
        }
    }

    private static final List<Feature> FEATURES = List.of(
            new Feature(
                    "(proxy|fastcgi|uwsgi)_(no_cache|cache|cache_(?!purge)*)",
                    "(proxy|fastcgi|uwsgi)_cache",
                    "no block turns a cache on"),
            new Feature("*_store_access", "*_store", "no response is stored"),
            new Feature("*_temp_path *_force_ranges override_charset", "*_pass", "no request is forwarded"),
            new Feature("proxy_(bind|limit_rate|force_ranges|ssl_*)", "proxy_pass", "no block has a proxy_pass"),
            new Feature(
                    "fastcgi_(temp_path|bind|limit_rate|force_ranges|catch_stderr)",
                    "fastcgi_pass",
                    "no block has a fastcgi_pass"),
            new Feature("uwsgi_*", "uwsgi_pass", "no block has a uwsgi_pass"),
            new Feature("scgi_*", "scgi_pass", "no block has an scgi_pass"),
            new Feature("memcached_*", "memcached_pass", "no block has a memcached_pass"),
            new Feature("ssi"),
            new Feature("sub_filter"),
            new Feature("subs_filter"),
            new Feature("image_filter"),
            new Feature("mp4"),
            new Feature("hls"),
            new Feature("userid"),
            new Feature("fancyindex"),
            new Feature("length_hiding"),
            new Feature("limit_rate"),
            new Feature("mirror"),
            new Feature("session_log"),
            new Feature("opentracing"),
            new Feature(
                    pattern("otel_*"),
                    it -> it.name().matches("otel_trace(_context)?")
                            && !it.arg(0).matches("off|ignore|extract"),
                    "no block turns tracing on"),
            new Feature("addition_types", "add_(before|after)_body", "no block adds to a body"),
            new Feature("xslt_* xml_entities", "xslt_stylesheet", "no block has a stylesheet"),
            new Feature(
                    "dav_access dav_ext_lock_zone create_full_put_path min_delete_depth",
                    "dav_(ext_)?methods",
                    "WebDAV is off"),
            new Feature("upload_progress*", "(track|report)_uploads", "no upload is tracked"),
            new Feature("charset_map", "(source|override)_charset", "no response is converted"),
            new Feature("passenger_*", "passenger_enabled", "no block turns Passenger on"),
            new Feature("lua_* init_by_lua*", "(?!init_by)*_by_lua*", "no block runs a script"),
            new Feature("perl_modules perl_require", "perl perl_set", "no block runs a script"),
            new Feature("js_*", "js_(content|set|access|preread|periodic|*filter)", "no block runs a script"),
            new Feature(
                    pattern("pagespeed"),
                    it -> it.name().equals("pagespeed") && it.arg(0).matches("(?i)on|standby"),
                    "no block turns PageSpeed on"),
            new Feature(
                    pattern("gunzip"),
                    it -> it.name().endsWith("_pass")
                            || (it.name().equals("gzip_static") && it.args().contains("always")),
                    "only clients that accept gzip get it"),
            new Feature(
                    pattern("mail rtmp rtmp_*"),
                    it -> it.name().matches("mail|rtmp") && !it.children().isEmpty(),
                    "it has no server"));

    /** Modules that restrict access. The nginx.conf that includes a file may turn them on. */
    private static final List<Feature> GUARDS = List.of(
            new Feature("modsecurity"),
            new Feature("auth_pam"),
            new Feature("auth_digest"),
            new Feature("auth_gss"),
            new Feature("auth_jwt"),
            new Feature("testcookie"),
            new Feature("auth_ldap_* ldap_server", "auth_ldap", "no block uses auth_ldap"),
            new Feature("oidc_provider", "auth_oidc", "no block uses auth_oidc"),
            new Feature("app_protect_*", "app_protect_(dos_)?enable", "no block turns App Protect on"),
            new Feature("MainRule main_rule", "SecRulesEnabled rules_enabled", "no block turns NAXSI on"));

    /** The directives that turn a module off with the argument {@code off}, which is also its default. */
    private static final Pattern SWITCHES = pattern("""
            modsecurity auth_(pam|digest|gss|ldap|oidc) testcookie app_protect_(dos_)?enable passenger_enabled
            security_headers
            """);

    /** Definitions that are evaluated only when one of their variables is read, and that Headgate lacks. */
    private static final Pattern LAZY = pattern("split_clients geoip* perl_set js_set js_var keyval secure_link*");

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)");

    private InertDirectives() {}

    /**
     * Marks the directives of a configuration, before it is translated.
     *
     * @param isWhole whether the configuration is an nginx.conf, and not a file that one includes
     */
    public static void mark(NginxDirective main, boolean isWhole) {
        markUnreadDefinitions(main);
        Map<String, List<NginxDirective>> byName = new HashMap<>();
        collect(main, byName);
        named(byName, SWITCHES)
                .filter(it -> it.args().equals(List.of("off")))
                .forEach(it -> it.markInert("It turns the module off."));
        for (Feature feature :
                isWhole ? Stream.concat(FEATURES.stream(), GUARDS.stream()).toList() : FEATURES) {
            List<NginxDirective> settings = named(byName, feature.settings()).toList();
            if (!settings.isEmpty()
                    && byName.values().stream().flatMap(List::stream).noneMatch(feature.isTurnedOnBy())) {
                settings.forEach(it -> it.markInert("It has no effect, because " + feature.reason() + "."));
            }
        }
    }

    /** Leaves out the rows of tables, which share the entry of their block. */
    private static void collect(NginxDirective block, Map<String, List<NginxDirective>> byName) {
        for (NginxDirective directive : block.children()) {
            if (!directive.isInert()) {
                byName.computeIfAbsent(directive.name(), _ -> new ArrayList<>()).add(directive);
                if (!directive.name().matches("map|geo|types|split_clients|charset_map")) {
                    collect(directive, byName);
                }
            }
        }
    }

    private static Stream<NginxDirective> named(Map<String, List<NginxDirective>> byName, Pattern names) {
        return byName.keySet().stream()
                .filter(names.asMatchPredicate())
                .flatMap(name -> byName.getOrDefault(name, List.of()).stream());
    }

    private static void markUnreadDefinitions(NginxDirective main) {
        Map<String, List<NginxDirective>> definitions = new HashMap<>();
        Queue<String> read = new ArrayDeque<>();
        index(main, definitions, read);
        Set<NginxDirective> used = new HashSet<>();
        while (!read.isEmpty()) {
            List<NginxDirective> found = definitions.remove(read.remove());
            for (NginxDirective definition : found == null ? List.<NginxDirective>of() : found) {
                if (used.add(definition)) {
                    Stream.concat(Stream.of(definition), definition.descendants())
                            .flatMap(InertDirectives::mentioned)
                            .forEach(read::add);
                }
            }
        }
        definitions.values().stream()
                .flatMap(List::stream)
                .distinct()
                .filter(it -> !used.contains(it) && LAZY.matcher(it.name()).matches())
                .forEach(it -> it.markInert("It has no effect, because no directive reads its variables."));
    }

    private static void index(NginxDirective block, Map<String, List<NginxDirective>> definitions, Queue<String> read) {
        for (NginxDirective directive : block.children()) {
            List<String> names = defined(directive).toList();
            names.forEach(name ->
                    definitions.computeIfAbsent(name, _ -> new ArrayList<>()).add(directive));
            if (names.isEmpty()) {
                mentioned(directive).forEach(read::add);
                index(directive, definitions, read);
            }
        }
    }

    /** Returns the variables or the log format that a directive defines. */
    private static Stream<String> defined(NginxDirective directive) {
        return switch (directive.name()) {
            case "map" ->
                Stream.concat(
                        variables(directive.lastArg()),
                        directive.children().stream()
                                .flatMap(row -> NginxValues.NAMED_GROUP
                                        .matcher(row.name())
                                        .results())
                                .map(group -> key(group.group(1))));
            case "geo", "split_clients" -> variables(directive.lastArg());
            case "perl_set", "js_set", "js_var" -> variables(directive.arg(0));
            case "keyval" -> variables(directive.arg(1));
            case "geoip2" -> directive.children().stream().flatMap(row -> variables(row.name()));
            case "geoip_country", "geoip_city", "geoip_org", "geoip_proxy", "geoip_proxy_recursive" ->
                Stream.of(key("geoip_"));
            case "geoip2_proxy", "geoip2_proxy_recursive" -> Stream.of("geoip2");
            case "secure_link", "secure_link_md5", "secure_link_secret" -> Stream.of(key("secure_link"));
            case "log_format" -> Stream.of(directive.arg(0));
            default -> Stream.empty();
        };
    }

    private static Stream<String> mentioned(NginxDirective directive) {
        Stream<String> others = switch (directive.name()) {
            case "access_log" -> directive.args().stream();
            case "geoip2" -> Stream.of("geoip2");
            default -> Stream.empty();
        };
        return Stream.concat(others, directive.args().stream().flatMap(InertDirectives::variables));
    }

    private static Stream<String> variables(String text) {
        return VARIABLE.matcher(text).results().map(variable -> key(variable.group(1)));
    }

    /** The variables of a module that has several count as one. */
    private static String key(String variable) {
        return "$" + variable.toLowerCase(Locale.ROOT).replaceFirst("^(geoip_|secure_link).*", "$1");
    }
}
