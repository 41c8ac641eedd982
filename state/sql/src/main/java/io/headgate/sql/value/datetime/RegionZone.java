package io.headgate.sql.value.datetime;

import io.headgate.sql.value.datetime.SqlTimeZone.Designation;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A zone of the IANA database, such as {@code Europe/Paris}.
 *
 * @param past replaces the rules before some time, if it is known better than {@code java.time} knows it
 * @param usages in chronological order for each offset and for each abbreviation
 */
record RegionZone(String name, ZoneRules rules, @Nullable Past past, List<Usage> usages) implements SqlTimeZone {
    /** Rules that apply before a timestamp, around which they agree with those that follow. */
    record Past(ZoneRules rules, long end) {
        /** Parses the first offset and the entries {@code since,offset} of {@code zone-histories.tsv}. */
        static Past parse(String text) {
            String[] numbers = text.split("[ ,]", -1);
            ZoneOffset first = ZoneOffset.ofTotalSeconds(Integer.parseInt(numbers[0]));
            var transitions = new ArrayList<ZoneOffsetTransition>();
            ZoneOffset before = first;
            Instant since = Instant.EPOCH;
            for (int i = 1; i < numbers.length; i += 2) {
                since = Instant.ofEpochSecond(Long.parseLong(numbers[i]));
                ZoneOffset after = ZoneOffset.ofTotalSeconds(Integer.parseInt(numbers[i + 1]));
                if (!after.equals(before)) {
                    transitions.add(ZoneOffsetTransition.of(LocalDateTime.ofInstant(since, before), before, after));
                }
                before = after;
            }
            // A day later, the last transition is over both in UTC and in local time.
            return new Past(
                    ZoneRules.of(first, first, List.of(), transitions, List.of()),
                    JavaTime.timestamp(since) + Micros.DAY);
        }
    }

    /** A designation that applies from an instant until another one has the same offset or abbreviation. */
    record Usage(Designation designation, long sinceEpochSecond) {}

    @Override
    public int offsetAt(long instant) {
        return rulesAt(instant)
                .getOffset(Instant.ofEpochSecond(JavaTime.toEpochSecond(instant)))
                .getTotalSeconds();
    }

    @Override
    public int offsetOfLocal(long local) {
        LocalDateTime dateTime = JavaTime.toLocalDateTime(local);
        ZoneOffsetTransition transition = rulesAt(local).getTransition(dateTime);
        if (transition == null) {
            return rulesAt(local).getOffset(dateTime).getTotalSeconds();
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

    private ZoneRules rulesAt(long timestamp) {
        return past != null && timestamp < past.end ? past.rules : rules;
    }

    /** Finds the latest matching designation up to an instant, or else the first one after it. */
    Optional<Designation> find(long instant, Predicate<Designation> filter) {
        long epochSecond = JavaTime.toEpochSecond(instant);
        Designation found = null;
        for (Usage usage : usages) {
            if (filter.test(usage.designation()) && (found == null || usage.sinceEpochSecond() <= epochSecond)) {
                found = usage.designation();
            }
        }
        return Optional.ofNullable(found);
    }
}
