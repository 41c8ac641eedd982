package io.headgate.autoscale.trace;

import java.util.regex.Pattern;

/** The kinds of heading that say something about the role of a column. Case is ignored. */
enum ColumnHeading {
    TIME("[_@]?(t|ts|epoch|time|date|date.?time|time.?stamp|zeit|zeitstempel|datum|fecha)( *[(\\[].*)?"),
    /** Also matches a load such as {@code cpu_time}. */
    MENTIONS_TIME(".*(time|date).*"),
    START("(.*[ _])?(start|from|begin)([ _]?(time|date))?"),
    END("(.*[ _])?(end|stop|to|until)([ _]?(time|date))?"),
    INTERVAL("_span(days)?|interval|period"),
    DAY("day"),
    HOUR("hour|hr|stunde"),
    ROW_NUMBER("#|index|idx|row|no\\.?|nr\\.?|unnamed: ?[0-9]+"),
    ID("(.*[ _.-])?id|.*(?-i:[a-z]I[dD])"),
    NAME("service|name|app|job|pod|host|instance|node|container|shard|tenant|port|status|code"),
    REMARK("(remark|comment|note)s?");

    private final Pattern pattern;

    ColumnHeading(String regex) {
        pattern = Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }

    boolean matches(String heading) {
        return pattern.matcher(heading).matches();
    }
}
