package io.headgate.probe;

import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Configures a canary: its write and read requests, the probe interval and the number of clients. In {@code write} and
 * {@code read}, {@code ${id}} is replaced by a unique id of letters, digits and hyphens.
 *
 * @param name the service's, for the log; {@code [A-Za-z0-9_.-]{1,64}}
 * @param write leaves the id in the service; it is acknowledged when the answer is as expected; within 30 s at most
 * @param read passes as long as what was written with the id is there
 * @param site where an answer to either says which site has served it; null: the address tells
 * @param interval from one probe to the next, {@code 100ms..1m}
 * @param keepers clients that keep an address for its time to live, {@code 1..100}; one more asks DNS each time
 */
public record CanarySpec(
        String name,
        HttpStep write,
        HttpStep read,
        @Nullable ValueExtractor site,
        Duration interval,
        int keepers) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");
    private static final Duration LONGEST = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    public CanarySpec {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("name: \"" + name + "\" (expected: " + NAME + ")");
        }
        if (interval.compareTo(Duration.ofMillis(100)) < 0 || interval.compareTo(Duration.ofMinutes(1)) > 0) {
            throw new IllegalArgumentException("interval: " + interval.toMillis() + "ms (expected: 100ms..1m)");
        }
        // Probes begin in time, whether or not those before them are over: so many may be under way.
        if (write.timeout().compareTo(LONGEST) > 0 || read.timeout().compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("timeout: " + write.timeout().toMillis() + "ms and "
                    + read.timeout().toMillis() + "ms (expected: at most " + LONGEST.toMillis() + "ms each)");
        }
        if (keepers < 1 || keepers > 100) {
            throw new IllegalArgumentException("keepers: " + keepers + " (expected: 1..100)");
        }
    }

    /** PUTs the id to {@code url/ID} once a second, and GETs it from there, each within three seconds. */
    public static CanarySpec of(String name, String url) {
        String one = url + (url.endsWith("/") ? "" : "/") + "${id}";
        return new CanarySpec(
                name,
                HttpStep.of("write", "PUT", one).sending("${id}").within(TIMEOUT),
                HttpStep.of("read", "GET", one)
                        .expecting(new ResponseExpectation.Text("${id}"))
                        .within(TIMEOUT),
                /* site= */ null,
                Duration.ofSeconds(1),
                /* keepers= */ 1);
    }
}
