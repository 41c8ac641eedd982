package io.headgate.sql.value.datetime;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;

/** Converts between finite SQL values and {@code java.time}. Nanoseconds are truncated, and ranges are not checked. */
public final class JavaTime {
    /** Days from 1970-01-01 to 2000-01-01. */
    public static final int EPOCH_DAY = 10_957;

    /** Seconds from 1970-01-01 to 2000-01-01. */
    public static final long EPOCH_SECOND = EPOCH_DAY * 86_400L;

    private JavaTime() {}

    public static int date(LocalDate date) {
        return Math.toIntExact(date.toEpochDay() - EPOCH_DAY);
    }

    public static LocalDate toLocalDate(long date) {
        return LocalDate.ofEpochDay(date + EPOCH_DAY);
    }

    public static long time(LocalTime time) {
        return time.toNanoOfDay() / 1_000;
    }

    /** Converts a time; 24:00 becomes midnight. */
    public static LocalTime toLocalTime(long time) {
        return LocalTime.ofNanoOfDay(Math.floorMod(time, Micros.DAY) * 1_000);
    }

    public static long timestamp(LocalDateTime dateTime) {
        return timestamp(dateTime.toInstant(ZoneOffset.UTC));
    }

    public static long timestamp(OffsetDateTime dateTime) {
        return timestamp(dateTime.toInstant());
    }

    public static long timestamp(Instant instant) {
        return Math.multiplyExact(instant.getEpochSecond() - EPOCH_SECOND, Micros.SECOND) + instant.getNano() / 1_000;
    }

    public static long timestampOfEpochMillis(long epochMillis) {
        return timestamp(Instant.ofEpochMilli(epochMillis));
    }

    public static LocalDateTime toLocalDateTime(long timestamp) {
        return LocalDateTime.of(toLocalDate(Math.floorDiv(timestamp, Micros.DAY)), toLocalTime(timestamp));
    }

    /** Converts a timestamp to a value in UTC. */
    public static OffsetDateTime toOffsetDateTime(long timestamp) {
        return toLocalDateTime(timestamp).atOffset(ZoneOffset.UTC);
    }

    public static Instant toInstant(long timestamp) {
        return Instant.ofEpochSecond(toEpochSecond(timestamp), Math.floorMod(timestamp, Micros.SECOND) * 1_000);
    }

    public static long toEpochSecond(long timestamp) {
        return Math.floorDiv(timestamp, Micros.SECOND) + EPOCH_SECOND;
    }
}
