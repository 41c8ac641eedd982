package io.headgate.probe;

import java.util.List;
import java.util.stream.Stream;

/** Reads the part of Headgate's response cache from {@code Cache-Status} (RFC 9211). Stateless. */
final class CacheStatusReader {
    static final String NAME = "Cache-Status";

    private CacheStatusReader() {}

    /** Returns whether a Headgate cache has served a stored response that no endpoint has confirmed just now. */
    static boolean isUnconfirmedHit(List<String> lines) {
        return lines.stream()
                .flatMap(line -> Stream.of(line.split(",", -1)))
                .map(member ->
                        Stream.of(member.split(";", -1)).map(String::strip).toList())
                .anyMatch(member -> member.getFirst().equals("headgate") && isUnconfirmedHit(member.stream()));
    }

    private static boolean isUnconfirmedHit(Stream<String> parameters) {
        return parameters.anyMatch(parameter -> parameter.equals("hit") || parameter.equals("detail=stale-if-error"));
    }
}
