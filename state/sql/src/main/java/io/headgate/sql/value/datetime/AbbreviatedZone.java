package io.headgate.sql.value.datetime;

import java.util.Optional;

/**
 * An abbreviation whose offset has changed over time, such as {@code MSK}. If its region never used the abbreviation,
 * it means the region's own offset.
 */
record AbbreviatedZone(String name, RegionZone region) implements SqlTimeZone {
    @Override
    public int offsetAt(long instant) {
        return meaningAt(instant).map(Designation::offsetSeconds).orElseGet(() -> region.offsetAt(instant));
    }

    @Override
    public int offsetOfLocal(long local) {
        return meaningAt(region.toInstant(local))
                .map(Designation::offsetSeconds)
                .orElseGet(() -> region.offsetOfLocal(local));
    }

    @Override
    public Optional<Designation> knownDesignationAt(long instant) {
        return meaningAt(instant).or(() -> region.knownDesignationAt(instant));
    }

    @Override
    public boolean isFixed() {
        return false;
    }

    private Optional<Designation> meaningAt(long instant) {
        return region.find(instant, designation -> designation.abbreviation().equals(name));
    }
}
