package io.headgate.kubernetes.ingress.annotations;

import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_BODY_SIZE;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_BUFFERING;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_COOKIE_DOMAIN;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_COOKIE_PATH;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_NEXT_UPSTREAM;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_NEXT_UPSTREAM_TRIES;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_READ_TIMEOUT;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_REDIRECT_FROM;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_REDIRECT_TO;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_REQUEST_BUFFERING;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PROXY_SEND_TIMEOUT;

import io.headgate.configuration.filter.buffer.BufferPolicy;
import io.headgate.configuration.filter.cookies.CookieRules;
import io.headgate.configuration.filter.locations.LocationRules;
import io.headgate.configuration.filter.maxbody.MaxBody;
import io.headgate.configuration.model.RetryConfig;
import io.headgate.configuration.model.RetryConfig.Cause;
import io.headgate.configuration.model.RouteTimeouts;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.proxy.template.Template;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The annotations for the exchange with a backend.
 *
 * @param maxBody null for no limit
 * @param buffer null if both bodies stream
 * @param cookies null for no edits, like {@code locations}
 */
record ProxyAnnotations(
        RouteTimeouts timeouts,
        RetryConfig retries,
        @Nullable MaxBody maxBody,
        @Nullable BufferPolicy buffer,
        @Nullable CookieRules cookies,
        @Nullable LocationRules locations) {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    private static final long DEFAULT_BODY_BYTES = 1 << 20;
    private static final int DEFAULT_TRIES = 3;
    private static final int MAX_TRIES = 6;
    private static final List<String> DEFAULT_CONDITIONS = List.of("error", "timeout");

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,18})([kmg]?)", Pattern.CASE_INSENSITIVE);
    private static final Pattern COOKIE_ATTRIBUTE = Pattern.compile("[!-}&&[^;$\"]]{1,1024}");

    static ProxyAnnotations read(AnnotationReader reader) {
        Duration read = reader.read(PROXY_READ_TIMEOUT, DEFAULT_TIMEOUT, AnnotationValue::timeout);
        Duration send = reader.read(PROXY_SEND_TIMEOUT, read, AnnotationValue::timeout);
        long bodyBytes = reader.read(PROXY_BODY_SIZE, DEFAULT_BODY_BYTES, ProxyAnnotations::bytes);
        return new ProxyAnnotations(
                new RouteTimeouts(/* request= */ null, read, send.compareTo(read) > 0 ? send : read),
                retries(reader),
                bodyBytes == 0 ? null : new MaxBody(bodyBytes),
                buffer(reader),
                cookies(reader),
                locations(reader));
    }

    private static @Nullable BufferPolicy buffer(AnnotationReader reader) {
        Boolean request = reader.read(PROXY_REQUEST_BUFFERING, ProxyAnnotations::isOn);
        if (request == null && reader.defaults().isNginxCompatible()) {
            request = true;
        }
        boolean response = reader.read(PROXY_BUFFERING, false, ProxyAnnotations::isOn);
        return request != null || response ? new BufferPolicy(request, response ? true : null) : null;
    }

    private static boolean isOn(AnnotationValue value) {
        return value.oneOf("on", "off").equals("on");
    }

    private static long bytes(AnnotationValue value) {
        Matcher size = SIZE.matcher(value.text());
        if (!size.matches()) {
            throw value.expected("bytes with an optional k, m or g, such as 8m");
        }
        long number = Long.parseLong(size.group(1));
        int shift = 10 * List.of("", "k", "m", "g").indexOf(size.group(2).toLowerCase(Locale.ROOT));
        return Math.min(number, Long.MAX_VALUE >> shift) << shift;
    }

    private static RetryConfig retries(AnnotationReader reader) {
        List<String> conditions = reader.read(PROXY_NEXT_UPSTREAM, DEFAULT_CONDITIONS, ProxyAnnotations::conditions);
        int tries = reader.read(PROXY_NEXT_UPSTREAM_TRIES, DEFAULT_TRIES, value -> value.integer(0, Integer.MAX_VALUE));
        Set<Cause> causes = EnumSet.noneOf(Cause.class);
        Set<String> methods = new HashSet<>(RetryConfig.DEFAULT_METHODS);
        if (reader.defaults().retriesNonIdempotent()) {
            methods.addAll(List.of("POST", "PATCH"));
        }
        for (String condition : conditions) {
            switch (condition) {
                case "error", "timeout" -> causes.addAll(RetryConfig.DEFAULT_ON);
                case "http_502" -> causes.add(Cause.BAD_GATEWAY);
                case "http_503" -> causes.add(Cause.SERVICE_UNAVAILABLE);
                case "http_504" -> causes.add(Cause.GATEWAY_TIMEOUT);
                case "non_idempotent" -> methods.addAll(List.of("POST", "PATCH"));
                case "off" -> tries = 1;
                default -> reader.warn(PROXY_NEXT_UPSTREAM, "Headgate does not retry on " + condition);
            }
        }
        // In nginx, 0 means as many tries as there are servers.
        return new RetryConfig((tries == 0 ? MAX_TRIES : Math.min(tries, MAX_TRIES)) - 1, causes, methods);
    }

    private static List<String> conditions(AnnotationValue value) {
        return value.words().stream()
                .map(word -> word.oneOf(
                        "error",
                        "timeout",
                        "invalid_header",
                        "http_403",
                        "http_404",
                        "http_429",
                        "http_500",
                        "http_502",
                        "http_503",
                        "http_504",
                        "non_idempotent",
                        "off"))
                .toList();
    }

    private static @Nullable CookieRules cookies(AnnotationReader reader) {
        List<String> domain = reader.read(PROXY_COOKIE_DOMAIN, List.of(), ProxyAnnotations::replacement);
        List<String> path = reader.read(PROXY_COOKIE_PATH, List.of(), ProxyAnnotations::replacement);
        List<CookieRules.Edit> edits = new ArrayList<>();
        if (!domain.isEmpty()) {
            edits.add(new CookieRules.Edit.ReplaceDomain(withoutDot(domain.get(0)), withoutDot(domain.get(1))));
        }
        if (!path.isEmpty()) {
            edits.add(new CookieRules.Edit.ReplacePath(path.get(0), path.get(1)));
        }
        return edits.isEmpty() ? null : new CookieRules(List.of(new CookieRules.Rule("*", edits)));
    }

    /** Returns the old and the new text, or an empty list for {@code off}. */
    private static List<String> replacement(AnnotationValue value) {
        if (value.text().equals("off")) {
            return List.of();
        }
        List<String> words = value.words().stream().map(AnnotationValue::text).toList();
        if (words.size() != 2 || !words.stream().allMatch(COOKIE_ATTRIBUTE.asMatchPredicate())) {
            throw value.expected("off, or the old and the new text, without variables or a regular expression");
        }
        return words;
    }

    private static String withoutDot(String domain) {
        return domain.startsWith(".") ? domain.substring(1) : domain;
    }

    private static @Nullable LocationRules locations(AnnotationReader reader) {
        TemplateConfig from = reader.read(PROXY_REDIRECT_FROM, ProxyAnnotations::locationPrefix);
        TemplateConfig to = reader.read(PROXY_REDIRECT_TO, ProxyAnnotations::locationPrefix);
        // "default" replaces the name of ingress-nginx's upstream block, which no backend sees.
        if (from == null
                || to == null
                || Set.of("off", "default").contains(from.text())
                || to.text().equals("off")) {
            return null;
        }
        return new LocationRules(List.of(new LocationRules.Rule(from, to)));
    }

    private static TemplateConfig locationPrefix(AnnotationValue value) {
        if (value.text().startsWith("~")) {
            throw value.expected("the start of a URL, not a regular expression");
        }
        return NginxTemplates.config(value, value.text(), Template.Kind.HEADER);
    }
}
