package io.headgate.failover.postgres;

import io.headgate.failover.ReplicationPosition;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A point in the history of a PostgreSQL cluster: timeline, WAL location (LSN) and next transaction id.
 *
 * @param timeline counts the promotions
 * @param lsn bytes of log before it
 * @param nextTransaction the number that the next transaction gets which writes; 0 where nobody needs it
 */
public record WalPosition(long timeline, long lsn, long nextTransaction) {
    private static final Pattern FORM = Pattern.compile("(\\d{1,10}):([0-9A-F]{1,8}/[0-9A-F]{1,8}):(\\d{1,19})");

    static WalPosition of(ReplicationPosition position) {
        Matcher parts = FORM.matcher(position.text());
        if (!parts.matches()) {
            throw new IllegalArgumentException("invalid PostgreSQL position " + position
                    + " (expected: TIMELINE:LSN:XID, such as 1:0/3000148:757)");
        }
        return new WalPosition(Long.parseLong(parts.group(1)), lsn(parts.group(2)), Long.parseLong(parts.group(3)));
    }

    public ReplicationPosition position() {
        return new ReplicationPosition(timeline + ":" + shown(lsn) + ":" + nextTransaction);
    }

    /** As PostgreSQL writes it, {@code 0/3000148}. */
    static long lsn(String text) {
        int slash = text.indexOf('/');
        return HexFormat.fromHexDigitsToLong(text, 0, slash) << Integer.SIZE
                | HexFormat.fromHexDigitsToLong(text, slash + 1, text.length());
    }

    static String shown(long lsn) {
        return String.format(Locale.ROOT, "%X/%X", lsn >>> Integer.SIZE, lsn & 0xFFFF_FFFFL);
    }
}
