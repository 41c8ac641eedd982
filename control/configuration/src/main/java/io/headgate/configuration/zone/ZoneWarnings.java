package io.headgate.configuration.zone;

import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneLinter;
import io.headgate.dns.zone.ZoneLinter.Finding;
import io.headgate.dns.zone.ZoneSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Warns about DNS records whose targets do not resolve. It runs after all zones are read, because a target may be in
 * another zone. Used for one read of a configuration.
 */
public final class ZoneWarnings {
    private final SequencedMap<Zone, Consumer<List<Finding>>> authors = new LinkedHashMap<>();

    /** Adds a zone. {@code author} gets its findings, and reports them where its records are written. */
    public void add(Zone zone, Consumer<List<Finding>> author) {
        authors.put(zone, author);
    }

    /** Looks at all zones that were added. */
    public void tell() {
        var review = new ZoneLinter(ZoneSet.of(authors.sequencedKeySet()));
        authors.forEach((zone, author) -> {
            List<Finding> findings = review.of(zone);
            if (!findings.isEmpty()) {
                author.accept(findings);
            }
        });
    }
}
