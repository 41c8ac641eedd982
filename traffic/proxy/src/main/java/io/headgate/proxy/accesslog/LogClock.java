package io.headgate.proxy.accesslog;

import static io.headgate.proxy.message.ByteSink.ascii;

import io.headgate.proxy.message.ByteSink;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** The current time in the forms of log lines, each rendered once a second. Confined to one event loop. */
final class LogClock {
    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";

    private final ZoneId zone;
    private long millis;
    private long second = Long.MIN_VALUE;

    private byte[] utc = {};
    private byte[] local = {};
    private byte[] iso = {};
    private byte[] syslog = {};

    LogClock(ZoneId zone) {
        this.zone = zone;
    }

    void set(long epochMillis) {
        millis = epochMillis;
        long now = Math.floorDiv(epochMillis, 1000L);
        if (now != second) {
            second = now;
            render();
        }
    }

    private void render() {
        ZoneOffset offset = zone.getRules().getOffset(Instant.ofEpochSecond(second));
        LocalDateTime time = LocalDateTime.ofEpochSecond(second, 0, offset);
        int minutes = Math.abs(offset.getTotalSeconds() / 60);
        String hours = (offset.getTotalSeconds() < 0 ? "-" : "+") + two(minutes / 60);
        String month = MONTHS.substring(3 * time.getMonthValue() - 3, 3 * time.getMonthValue());
        int day = time.getDayOfMonth();
        utc = ascii(iso(LocalDateTime.ofEpochSecond(second, 0, ZoneOffset.UTC)));
        iso = ascii(iso(time) + hours + ":" + two(minutes % 60));
        local = ascii(
                two(day) + "/" + month + "/" + time.getYear() + ":" + ofDay(time) + " " + hours + two(minutes % 60));
        syslog = ascii(month + (day < 10 ? "  " : " ") + day + " " + ofDay(time));
    }

    private static String iso(LocalDateTime time) {
        return time.toLocalDate() + "T" + ofDay(time);
    }

    private static String ofDay(LocalDateTime time) {
        return two(time.getHour()) + ":" + two(time.getMinute()) + ":" + two(time.getSecond());
    }

    private static String two(int value) {
        return value < 10 ? "0" + value : Integer.toString(value);
    }

    long epochMillis() {
        return millis;
    }

    /** Writes {@code 2027-01-02T14:04:05.006Z}. */
    void putUtc(ByteSink out) {
        out.put(utc);
        putFraction(out, millis);
        out.put('Z');
    }

    /** Returns {@code 02/Jan/2027:15:04:05 +0100}. */
    byte[] local() {
        return local;
    }

    /** Returns {@code 2027-01-02T15:04:05+01:00}. */
    byte[] iso() {
        return iso;
    }

    /** Returns {@code Jan  2 15:04:05}. */
    byte[] syslog() {
        return syslog;
    }

    /** Writes seconds with three decimals. */
    static void putSeconds(ByteSink out, long millis) {
        out.putDecimal(millis / 1000);
        putFraction(out, millis);
    }

    private static void putFraction(ByteSink out, long millis) {
        int fraction = Math.floorMod(millis, 1000);
        out.put('.');
        out.put((char) ('0' + fraction / 100));
        out.put((char) ('0' + fraction / 10 % 10));
        out.put((char) ('0' + fraction % 10));
    }
}
