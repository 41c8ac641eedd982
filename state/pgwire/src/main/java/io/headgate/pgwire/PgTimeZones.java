package io.headgate.pgwire;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the {@code TimeZone} parameter as PostgreSQL clients write it. */
final class PgTimeZones {
    /** As POSIX has them: hours to the west, behind any letters. */
    private static final Pattern POSIX = Pattern.compile("<?[A-Za-z]+>?([+-]\\d{1,2})(?::(\\d{2}))?");

    private PgTimeZones() {}

    /** UTC, if it is none that is known. */
    static ZoneId of(String name) {
        Matcher posix = POSIX.matcher(name);
        try {
            if (posix.matches()) {
                int hours = Integer.parseInt(posix.group(1));
                int minutes = posix.group(2) == null ? 0 : Integer.parseInt(posix.group(2));
                return ZoneOffset.ofHoursMinutes(-hours, hours < 0 ? minutes : -minutes);
            }
            return ZoneId.of(name);
        } catch (DateTimeException _) {
            return ZoneOffset.UTC;
        }
    }
}
