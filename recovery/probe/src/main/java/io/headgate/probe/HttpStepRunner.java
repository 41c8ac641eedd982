package io.headgate.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.probe.HttpStepResult.Outcome;
import io.headgate.probe.PinnedHttpExchange.Answer;
import io.headgate.probe.PinnedHttpExchange.Field;
import io.headgate.probe.PinnedHttpExchange.Request;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.net.CookieManager;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs HTTP steps as one user session, keeping cookies and the values extracted from responses. Confined to one thread.
 */
final class HttpStepRunner {
    /** Enough to see what is wrong, and small enough for a report. */
    private static final int MAX_SHOWN = 1_000;

    /** A longer first line is a page or a document. */
    private static final int MAX_REASON = 200;

    /** A token has less; more would not fit into a head. */
    private static final int MAX_VALUE = 8 << 10;

    private static final String HIDDEN = "(hidden)";
    /** Whoever has them is the user. */
    private static final Set<String> SECRET_FIELDS = Set.of("authorization", "cookie", "set-cookie");

    /** Any cookie bypasses the response cache, unless the route allows cookies. This one has no other privilege. */
    private static final String BYPASS_COOKIE = "headgate-check=1";

    private static final List<ResponseExpectation> USUAL = List.of(new ResponseExpectation.Status(200, 399));

    private final ProbeTrust trust;
    private final Map<String, String> values;
    private final Map<String, String> secrets;
    private final CookieManager cookies = new CookieManager();

    /** Who asks where a host is. */
    @FunctionalInterface
    interface Guide {
        List<InetSocketAddress> find(URI url) throws IOException;
    }

    /**
     * The result of a step.
     *
     * @param answer null if there was none, or only one from the cache
     */
    record Taken(HttpStepResult result, @Nullable Answer answer) {
        String problem() {
            return String.join("; ", result.problems());
        }

        boolean passed() {
            return result.outcome() == Outcome.PASSED;
        }
    }

    /**
     * A user who has done nothing yet.
     *
     * @param secrets values that results do not show
     */
    HttpStepRunner(ProbeTrust trust, Map<String, String> values, Map<String, String> secrets) {
        this.trust = trust;
        this.secrets = secrets;
        this.values = new HashMap<>(values);
        this.values.putAll(secrets);
    }

    /** Values that there are for later steps. */
    Map<String, String> taken() {
        return Map.copyOf(values);
    }

    Taken take(HttpStep step, Guide guide) throws InterruptedException {
        long begunNanos = System.nanoTime();
        List<String> problems = new ArrayList<>();
        Request request = request(step, problems);
        var exchange = new PinnedHttpExchange(request, step.timeout());
        Answer answer = null;
        boolean isCached = false;
        if (problems.isEmpty()) {
            try {
                List<InetSocketAddress> addresses = guide.find(request.url());
                answer = exchange.ask(addresses, trust);
                if (isCached(step, answer)) {
                    // Only GET and HEAD are served from the cache, so the request may be repeated.
                    request = withBypassCookie(request);
                    exchange =
                            new PinnedHttpExchange(request, step.timeout().minusNanos(System.nanoTime() - begunNanos));
                    answer = null;
                    answer = exchange.ask(addresses, trust);
                    isCached = isCached(step, answer);
                }
                if (isCached) {
                    problems.add("the response came from the cache, which proves nothing about the endpoints."
                            + " Add this client's address to the route's cache.bypass, or request another URL");
                }
                cookies.put(request.url(), Map.of("Set-Cookie", answer.values("Set-Cookie")));
                judge(step, answer, problems);
            } catch (IOException e) {
                problems.add(ErrorText.of(e) + " (expected: a response within "
                        + step.timeout().toMillis() + " ms)");
            }
        }
        InetSocketAddress asked = exchange.asked();
        return new Taken(
                new HttpStepResult(
                        step.name(),
                        problems.isEmpty() ? Outcome.PASSED : Outcome.FAILED,
                        asked == null ? "" : AddressText.of(asked),
                        shown(request.method() + " " + request.url(), request.fields(), request.body()),
                        answer == null ? "" : shown(String.valueOf(answer.status()), answer.fields(), answer.body()),
                        problems.stream().map(this::hidden).toList(),
                        (System.nanoTime() - begunNanos) / 1_000_000),
                isCached ? null : answer);
    }

    /** A step that expects a certain {@code Cache-Status} is a check of the cache itself. */
    private static boolean isCached(HttpStep step, Answer answer) {
        return CacheStatusReader.isUnconfirmedHit(answer.values(CacheStatusReader.NAME))
                && step.expectations().stream()
                        .noneMatch(expectation -> expectation instanceof ResponseExpectation.Field(var name, var _)
                                && name.equalsIgnoreCase(CacheStatusReader.NAME));
    }

    private static Request withBypassCookie(Request request) {
        List<Field> fields = new ArrayList<>();
        var cookie = new StringJoiner("; ");
        for (Field field : request.fields()) {
            if (field.name().equalsIgnoreCase("Cookie")) {
                cookie.add(field.value());
            } else {
                fields.add(field);
            }
        }
        fields.add(new Field("Cookie", cookie.add(BYPASS_COOKIE).toString()));
        return new Request(request.method(), request.url(), fields, request.body());
    }

    private Request request(HttpStep step, List<String> problems) {
        List<Field> fields = new ArrayList<>();
        step.fields().forEach((name, text) -> {
            String value = StepTemplate.fill(text, values, UnaryOperator.identity());
            if (HttpStepValidator.hasControl(value)) {
                problems.add("header " + name + ": the value contains a line break or another control character");
            } else {
                fields.add(new Field(name, value));
            }
        });
        URI url = URI.create(StepTemplate.fill(step.url(), values, HttpStepRunner::percentEncoded));
        try {
            List<String> known = cookies.get(url, Map.of()).getOrDefault("Cookie", List.of());
            if (!known.isEmpty()) {
                fields.add(new Field("Cookie", String.join("; ", known)));
            }
        } catch (IOException e) {
            problems.add("cookies: " + ErrorText.of(e));
        }
        return new Request(step.method(), url, fields, StepTemplate.fill(step.body(), values, escaping(step)));
    }

    private static String percentEncoded(String value) {
        return URLEncoder.encode(value, UTF_8).replace("+", "%20").replace("*", "%2A");
    }

    /** How a value stands in a body of the type that the step says. */
    private static UnaryOperator<String> escaping(HttpStep step) {
        String type = step.fields().entrySet().stream()
                .filter(field -> field.getKey().equalsIgnoreCase("Content-Type"))
                .map(field -> field.getValue().toLowerCase(Locale.ROOT))
                .findFirst()
                .orElse("");
        if (type.contains("json")) {
            return value -> {
                String quoted = JsonPointers.JSON.writeValueAsString(value);
                return quoted.substring(1, quoted.length() - 1);
            };
        }
        return type.startsWith("application/x-www-form-urlencoded")
                ? HttpStepRunner::percentEncoded
                : UnaryOperator.identity();
    }

    private void judge(HttpStep step, Answer answer, List<String> problems) {
        boolean hasStatus = step.expectations().stream().anyMatch(ResponseExpectation.Status.class::isInstance);
        if (!hasStatus) {
            USUAL.forEach(expectation -> judge(expectation, answer, problems));
        }
        step.expectations().forEach(expectation -> judge(expectation, answer, problems));
        if (!problems.isEmpty()) {
            return;
        }
        step.takes().forEach((name, taking) -> {
            String value = find(taking, answer);
            if (value == null || value.length() > MAX_VALUE) {
                problems.add("${" + name + "}: " + (value == null ? "nothing" : value.length() + " characters") + " at "
                        + taking + " (expected: a value of at most " + MAX_VALUE + " characters)");
            } else {
                values.put(name, value);
            }
        });
    }

    private void judge(ResponseExpectation expectation, Answer answer, List<String> problems) {
        switch (expectation) {
            case ResponseExpectation.Status(var least, var most) -> {
                if (answer.status() < least || answer.status() > most) {
                    // Whoever refuses something often says why.
                    String said = answer.body().lines().findFirst().orElse("");
                    problems.add("status " + answer.status()
                            + (said.isBlank() || said.length() > MAX_REASON ? "" : ", " + DisplayText.text(said))
                            + " (expected: " + least
                            + (least == most ? "" : ".." + most) + ")");
                }
            }
            case ResponseExpectation.Field(var name, var text) -> {
                String wanted = plain(text);
                List<String> found = answer.values(name);
                if (found.stream().noneMatch(value -> value.contains(wanted))) {
                    problems.add("header " + name + ": " + (found.isEmpty() ? "missing" : clipped(found.toString()))
                            + " (expected: "
                            + (wanted.isEmpty() ? "any value" : "a value that contains \"" + wanted + "\"") + ")");
                }
            }
            case ResponseExpectation.Text(var text) -> {
                String body = answer.body();
                if (!body.contains(plain(text))) {
                    String shown = body.length() > MAX_REASON
                            ? "a body of " + body.length() + " characters"
                            : "body \"" + DisplayText.text(body) + "\"";
                    problems.add(shown + " (expected: a body that contains \"" + plain(text) + "\")");
                }
            }
            case ResponseExpectation.Json(var pointer, var text) -> {
                String found = JsonPointers.find(pointer, answer.body());
                if (!plain(text).equals(found)) {
                    problems.add(pointer + ": " + (found == null ? "nothing" : clipped(found)) + " (expected: "
                            + plain(text) + ")");
                }
            }
        }
    }

    private String plain(String text) {
        return StepTemplate.fill(text, values, UnaryOperator.identity());
    }

    /** The value that stands there; null if none does. */
    static @Nullable String find(ValueExtractor taking, Answer answer) {
        return switch (taking) {
            case ValueExtractor.Field(var name, var after, var before) ->
                answer.values(name).stream()
                        .findFirst()
                        .map(value -> between(value, after, before))
                        .orElse(null);
            case ValueExtractor.Text(var after, var before) -> between(answer.body(), after, before);
            case ValueExtractor.Json(var pointer) -> JsonPointers.find(pointer, answer.body());
        };
    }

    private static @Nullable String between(String text, String after, String before) {
        int found = text.indexOf(after);
        int begin = found + after.length();
        int end = before.isEmpty() ? text.length() : text.indexOf(before, begin);
        return found < 0 || end < 0 ? null : text.substring(begin, end);
    }

    private String shown(String first, List<Field> fields, String body) {
        String lines = fields.stream()
                .map(field -> "\n" + field.name() + ": "
                        + (SECRET_FIELDS.contains(field.name().toLowerCase(Locale.ROOT)) ? HIDDEN : field.value()))
                .collect(Collectors.joining());
        return hidden(first + lines + (body.isEmpty() ? "" : "\n\n" + clipped(body)))
                .lines()
                .map(DisplayText::text)
                .collect(Collectors.joining("\n"));
    }

    /** Hides before it cuts: half a secret is much of it. */
    private String clipped(String text) {
        String whole = hidden(text);
        return whole.length() > MAX_SHOWN ? whole.substring(0, MAX_SHOWN) + "..." : whole;
    }

    /** Secrets may come back in any form that they were sent in. The longest first, as one may have another in it. */
    private String hidden(String text) {
        String hidden = text;
        for (String secret : secrets.values().stream()
                .filter(value -> !value.isEmpty())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList()) {
            String quoted = JsonPointers.JSON.writeValueAsString(secret);
            hidden = hidden.replace(secret, HIDDEN)
                    .replace(percentEncoded(secret), HIDDEN)
                    .replace(quoted.substring(1, quoted.length() - 1), HIDDEN);
        }
        return hidden;
    }
}
