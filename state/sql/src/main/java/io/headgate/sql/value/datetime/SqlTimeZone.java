package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import java.util.Optional;

/** The rules that relate instants to local times. Instants and local times are finite timestamps. Immutable. */
public sealed interface SqlTimeZone permits RegionZone, PosixZone, AbbreviatedZone {
    /** An offset with its name, such as {@code CEST}. */
    record Designation(String abbreviation, int offsetSeconds, boolean isDaylight) {}

    /** Returns the name as {@code SHOW TimeZone} does. */
    String name();

    /** Returns the offset in seconds at an instant. */
    int offsetAt(long instant);

    /**
     * Returns the offset in seconds for a local time. A time that a transition skips has the offset from before the
     * transition, and a time that it repeats has the offset from after it.
     */
    int offsetOfLocal(long local);

    /** Returns the designation at an instant; empty if the abbreviation is not known. */
    Optional<Designation> knownDesignationAt(long instant);

    /** Returns the designation at an instant, or throws {@code 0A000}. */
    default Designation designationAt(long instant) {
        return knownDesignationAt(instant)
                .orElseThrow(() -> SqlException.unsupported(
                        "the abbreviation of time zone \"" + name() + "\" at " + IsoDateTimes.timestamp(instant)));
    }

    /** Returns whether the offset never changes. */
    boolean isFixed();

    /** Returns the local time of an instant, without checking its range. */
    default long toLocal(long instant) {
        return instant + offsetAt(instant) * Micros.SECOND;
    }

    /** Returns the instant of a local time, without checking its range. */
    default long toInstant(long local) {
        return local - offsetOfLocal(local) * Micros.SECOND;
    }
}
