package io.headgate.probe;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * One request of a synthetic check, and the expectations for its response. In the URL, headers, body and expectations,
 * {@code ${name}} refers to a value that an earlier step extracted or that was passed to the journey. A doubled dollar
 * sign escapes the reference. Redirects are not followed: each step names its own URL.
 *
 * @param name for people, such as "log in"
 * @param url with {@code http://} or {@code https://}, and a host that is written out: no value says who is asked
 * @param fields by their names; Host, Content-Length and Connection are added, and so are cookies that earlier answers
 *     set
 * @param body empty for none; values in it are escaped as its Content-Type wants it: JSON, a form, or not at all
 * @param takes what later steps use, by the name that they use
 * @param timeout until the whole answer is there, {@code 10ms..5m}
 */
public record HttpStep(
        String name,
        String method,
        String url,
        SequencedMap<String, String> fields,
        String body,
        List<ResponseExpectation> expectations,
        SequencedMap<String, ValueExtractor> takes,
        Duration timeout) {
    private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SHORTEST = Duration.ofMillis(10);
    private static final Duration LONGEST = Duration.ofMinutes(5);

    /** @throws IllegalArgumentException saying which part is wrong, and what is accepted */
    public HttpStep {
        fields = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(fields));
        expectations = List.copyOf(expectations);
        takes = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(takes));
        if (timeout.compareTo(SHORTEST) < 0 || timeout.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("timeout: " + timeout.toMillis() + "ms (expected: 10ms..5m)");
        }
        HttpStepValidator.check(method, url, fields, takes.keySet());
    }

    /** A request without fields and body, that expects 200 to 399 within ten seconds. */
    public static HttpStep of(String name, String method, String url) {
        return new HttpStep(
                name, method, url, new LinkedHashMap<>(), "", List.of(), new LinkedHashMap<>(), USUAL_TIMEOUT);
    }

    /** The same with one more field. */
    public HttpStep with(String field, String value) {
        return new HttpStep(name, method, url, plus(fields, field, value), body, expectations, takes, timeout);
    }

    /** The same with this body. */
    public HttpStep sending(String text) {
        return new HttpStep(name, method, url, fields, text, expectations, takes, timeout);
    }

    /** The same with one more expectation. */
    public HttpStep expecting(ResponseExpectation expectation) {
        List<ResponseExpectation> all = new ArrayList<>(expectations);
        all.add(expectation);
        return new HttpStep(name, method, url, fields, body, all, takes, timeout);
    }

    /** The same, but later steps can use {@code ${value}}. */
    public HttpStep taking(String value, ValueExtractor from) {
        return new HttpStep(name, method, url, fields, body, expectations, plus(takes, value, from), timeout);
    }

    /** The same with another timeout. */
    public HttpStep within(Duration time) {
        return new HttpStep(name, method, url, fields, body, expectations, takes, time);
    }

    /**
     * Takes this step alone, which uses no values.
     *
     * @return what it takes from the answer, by name
     * @throws IOException saying what was not as expected
     */
    public Map<String, String> take(VantagePoint vantage) throws IOException, InterruptedException {
        var whereabouts = new HostResolver(vantage.names());
        var user = new HttpStepRunner(new ProbeTrust(vantage.authority()), Map.of(), Map.of());
        HttpStepRunner.Taken taken =
                user.take(this, url -> whereabouts.find(url).addresses());
        if (!taken.passed()) {
            throw new IOException(taken.problem());
        }
        return user.taken();
    }

    private static <T> SequencedMap<String, T> plus(SequencedMap<String, T> some, String key, T value) {
        SequencedMap<String, T> all = new LinkedHashMap<>(some);
        all.put(key, value);
        return all;
    }
}
