package io.headgate.member.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a scheduled backup, {@code MEMBER-TIME-CLUSTER-rREVISION.backup}, by which a member recognises its own
 * files in a shared directory. Sans-I/O.
 */
record BackupName(String member, long clusterId, Instant time, long revision) {
    static final String PARTIAL_SUFFIX = ".part";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    String fileName() {
        return member + "-" + TIME.format(time) + "-" + Long.toHexString(clusterId) + "-r" + revision + ".backup";
    }

    /** Returns the start of the name of a file that is being written. A number and the suffix follow. */
    String partialPrefix() {
        return "." + member + "-" + Long.toHexString(clusterId) + "~";
    }

    boolean isOwnPartial(String file) {
        return file.matches(Pattern.quote(partialPrefix()) + "\\d+" + Pattern.quote(PARTIAL_SUFFIX));
    }

    /**
     * Returns the files to delete once this backup is verified: the oldest of the same member and cluster, so that
     * {@code keep} remain with this one. Backups of a later revision are neither deleted nor counted.
     */
    List<String> expired(List<String> files, int keep) {
        Pattern own = Pattern.compile(
                Pattern.quote(member) + "-\\d{8}T\\d{6}Z-" + Long.toHexString(clusterId) + "-r(\\d{1,18})\\.backup");
        return files.stream()
                .filter(file -> !file.equals(fileName()))
                .map(own::matcher)
                .filter(Matcher::matches)
                .map(Matcher::toMatchResult)
                .filter(file -> revisionOf(file) <= revision)
                .sorted(Comparator.comparingLong(BackupName::revisionOf)
                        .thenComparing(file -> file.group())
                        .reversed())
                .skip(keep - 1L)
                .map(MatchResult::group)
                .toList();
    }

    private static long revisionOf(MatchResult file) {
        return Long.parseLong(file.group(1));
    }
}
