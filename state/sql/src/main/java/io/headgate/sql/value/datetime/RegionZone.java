package io.headgate.sql.value.datetime;

import io.headgate.sql.value.datetime.SqlTimeZone.Designation;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A zone of the IANA database, such as {@code Europe/Paris}.
 *
 * @param history in chronological order for each offset and for each abbreviation
 */
record RegionZone(String name, ZoneRules rules, List<Usage> history) implements SqlTimeZone {
    /** A designation that applies from an instant until another one has the same offset or abbreviation. */
    record Usage(Designation designation, long sinceEpochSecond) {}

    @Override
    public int offsetAt(long instant) {
        return rules.getOffset(Instant.ofEpochSecond(JavaTime.toEpochSecond(instant)))
                .getTotalSeconds();
    }

    @Override
    public int offsetOfLocal(long local) {
        LocalDateTime dateTime = JavaTime.toLocalDateTime(local);
        ZoneOffsetTransition transition = rules.getTransition(dateTime);
        if (transition == null) {
            return rules.getOffset(dateTime).getTotalSeconds();
        }
        return (transition.isGap() ? transition.getOffsetBefore() : transition.getOffsetAfter()).getTotalSeconds();
    }

    @Override
    public Optional<Designation> knownDesignationAt(long instant) {
        int offset = offsetAt(instant);
        return find(instant, designation -> designation.offsetSeconds() == offset);
    }

    @Override
    public boolean isFixed() {
        return rules.isFixedOffset();
    }

    /** Finds the latest matching designation up to an instant, or else the first one after it. */
    Optional<Designation> find(long instant, Predicate<Designation> filter) {
        long epochSecond = JavaTime.toEpochSecond(instant);
        Designation found = null;
        for (Usage usage : history) {
            if (filter.test(usage.designation()) && (found == null || usage.sinceEpochSecond() <= epochSecond)) {
                found = usage.designation();
            }
        }
        return Optional.ofNullable(found);
    }
}
