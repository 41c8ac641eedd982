package io.headgate.cache.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The oracle: what the origins have sent and what has been purged, in the order of one logical clock. It knows nothing
 * of the cache's contents, so it accepts a miss at any time. Thread-safe.
 */
final class CacheModel {
    private static final int RESOURCES = 60;
    private static final Pattern VALIDATED_AT = Pattern.compile("validated-at=(\\d+)");

    private record CompletedPurge(String name, long beganAt, long returnedAt) {}

    private final long seed;
    private final AtomicLong clock = new AtomicLong();
    private final List<ModelResource> resources;
    private final Map<Long, ModelVersion> versions = new ConcurrentHashMap<>();

    /** For each URL, the purges that cover it, by the time of their return. */
    private final Map<String, ConcurrentNavigableMap<Long, CompletedPurge>> purges = new HashMap<>();

    /** The split sends all requests of a customer to the same pool. */
    private final Map<String, String> poolsOfCustomers = new ConcurrentHashMap<>();

    private final Queue<AssertionError> violations = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> situations = new ConcurrentSkipListMap<>();

    CacheModel(long seed) {
        this.seed = seed;
        RandomGenerator random = random(0);
        resources = IntStream.range(0, RESOURCES)
                .mapToObj(number -> ModelResource.generate(number, random))
                .toList();
        for (ModelResource resource : resources) {
            for (String host : ModelClient.HOSTS) {
                for (String query : ModelClient.QUERIES) {
                    purges.put(host + resource.path() + query, new ConcurrentSkipListMap<>());
                }
            }
        }
    }

    long tick() {
        return clock.incrementAndGet();
    }

    RandomGenerator random(long stream) {
        return new SplittableRandom(seed * 1_000_003 + stream).split();
    }

    List<ModelResource> resources() {
        return resources;
    }

    /** Returns the resource of a target or URL. */
    ModelResource resource(String target) {
        int query = target.indexOf('?');
        return resources.get(
                Integer.parseInt(target, target.lastIndexOf('/') + 1, query < 0 ? target.length() : query, 10));
    }

    void add(ModelVersion version) {
        versions.put(version.fetchedAt(), version);
    }

    @Nullable
    ModelVersion version(String etag) {
        return versions.get(ModelVersion.parseEtag(etag));
    }

    /** Records a purge that has just returned. Its scope matches URLs in the form {@code host/path?query}. */
    void purged(String name, Predicate<String> scope, long beganAt) {
        var purge = new CompletedPurge(name, beganAt, tick());
        purges.forEach((url, covering) -> {
            if (scope.test(url)) {
                covering.put(purge.returnedAt(), purge);
            }
        });
    }

    /**
     * Checks the head of a response to a GET or HEAD, and returns the body that must follow, after decompression.
     * Returns null for an error that the origin's faults justify.
     */
    byte @Nullable [] checkHead(ModelHead request, ModelHead response) {
        int status = response.status();
        if (status >= 502 && status <= 504) {
            checkFailure(request);
            return null;
        }
        reach(Integer.toString(status));
        for (String parameter : response.get("cache-status").split("; ", -1)) {
            if (!parameter.startsWith("ttl=")) {
                reach(parameter);
            }
        }
        if (status == 416) {
            int length = Integer.parseInt(response.get("content-range").substring("bytes */".length()));
            require(request.has("range") && request.part(length).isEmpty(), "the range is satisfiable");
            return null;
        }
        ModelVersion version = version(response.get("etag"));
        if (version == null) {
            throw new AssertionError("the response is none of the origin's");
        }
        checkOwner(request, version);
        // The origin may confirm a version that the client has kept since before a purge.
        checkNotPurged(request, status == 304 ? validatedAt(response) : version.fetchedAt());
        byte[] body = selected(request, response, version);
        if (response.has("content-encoding")) {
            require(response.get("content-encoding").equals(request.get("accept-encoding")), "unwanted encoding");
            reach("compressed");
        } else if (response.has("content-length") && status != 304) {
            require(Integer.parseInt(response.get("content-length")) == body.length, "wrong length for " + version);
        }
        return request.method().equals("HEAD") ? new byte[0] : body;
    }

    private void checkOwner(ModelHead request, ModelVersion version) {
        require(version.host().equals(request.get("host")), "another host's response: " + version);
        require(version.target().equals(request.target()), "another target's response: " + version);
        if (request.has("x-customer")) {
            String usualPool = poolsOfCustomers.computeIfAbsent(request.get("x-customer"), _ -> version.pool());
            require(version.pool().equals(usualPool), "another pool's response: " + version);
            reach("split to " + usualPool);
        }
        require(
                version.language() == null || version.language().equals(request.get("x-language")),
                "another variant: " + version);
        require(
                version.onlyFor() == 0 || version.onlyFor() == request.startedAt(),
                "an unshareable response: " + version);
        boolean mayBeAnonymous =
                request.target().startsWith("/trusting/") && version.user().isEmpty();
        require(mayBeAnonymous || version.user().equals(request.user()), "another user's response: " + version);
    }

    private void checkNotPurged(ModelHead request, long fetchedAt) {
        // A purge that began after the fetch also returned after it.
        ConcurrentNavigableMap<Long, CompletedPurge> covering =
                Objects.requireNonNull(purges.get(request.get("host") + request.target()));
        for (CompletedPurge purge : covering.tailMap(fetchedAt).values()) {
            require(
                    purge.beganAt() < fetchedAt || purge.returnedAt() > request.startedAt(),
                    "a response fetched at " + fetchedAt + " has survived " + purge);
        }
    }

    private static long validatedAt(ModelHead response) {
        Matcher match = VALIDATED_AT.matcher(response.get("cache-control"));
        require(match.find(), "Cache-Control is lost");
        return Long.parseLong(match.group(1));
    }

    private static byte[] selected(ModelHead request, ModelHead response, ModelVersion version) {
        if (response.status() == 304) {
            require(
                    ModelVersion.parseEtag(request.get("if-none-match")) == version.fetchedAt(),
                    "the client lacks " + version);
            return new byte[0];
        }
        if (response.status() == 206) {
            require(!request.has("if-range") || request.get("if-range").equals(version.etag()), "If-Range is ignored");
            ModelHead.Part part = request.part(version.length()).orElseThrow(() -> new AssertionError("no such range"));
            require(response.get("content-range").equals(part.contentRange()), "wrong range of " + version);
            return part.of(version.body());
        }
        require(response.status() == 200, "unexpected status");
        return version.body();
    }

    /**
     * Checks the bytes that a client has received.
     *
     * @param hasEnded whether the response has ended regularly; otherwise they must be a prefix
     */
    void checkBody(ModelHead response, byte[] expected, byte[] received, boolean hasEnded) {
        byte[] body = received;
        if (response.has("content-encoding") && received.length > 0) {
            if (!hasEnded) {
                return;
            }
            try (var plain = new GZIPInputStream(new ByteArrayInputStream(received))) {
                body = plain.readAllBytes();
            } catch (IOException e) {
                throw new AssertionError("damaged gzip", e);
            }
        }
        int difference = Arrays.mismatch(expected, body);
        if (difference == body.length) {
            require(
                    !hasEnded
                            || Objects.requireNonNull(version(response.get("etag")))
                                    .mayBeCut(),
                    "a truncated body: " + body.length + " of " + expected.length + " bytes");
        } else if (difference >= 0) {
            throw new AssertionError("a wrong body, from byte " + difference + ": "
                    + new String(body, difference, Math.min(300, body.length - difference), ISO_8859_1));
        }
    }

    /** Checks that a request may fail. Other clients and a lack of memory are no reason. */
    void checkFailure(ModelHead request) {
        require(resource(request.target()).isFaulty(), "the request failed although its origin is reliable");
        reach("failure");
    }

    private static void require(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError(violation);
        }
    }

    void report(String context, Throwable violation) {
        violations.add(new AssertionError("seed " + seed + ": " + violation + "\n" + context, violation));
    }

    boolean hasViolation() {
        return !violations.isEmpty();
    }

    void throwFirstViolation() {
        if (hasViolation()) {
            throw violations.element();
        }
    }

    void reach(String situation) {
        situations.merge(situation, 1, Integer::sum);
    }

    /** Returns how often each status, parameter of {@code Cache-Status} and other situation has occurred. */
    Map<String, Integer> situations() {
        return situations;
    }
}
