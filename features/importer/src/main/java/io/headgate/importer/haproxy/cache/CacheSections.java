package io.headgate.importer.haproxy.cache;

import io.headgate.configuration.cache.CacheConfig;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.Units;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The {@code cache} sections. Those that routes use become the top-level key {@code cache}. Not thread-safe. */
public final class CacheSections {
    private static final long MIB = 1L << 20;
    private static final long MIN_ENTRY_BYTES = 1L << 10;
    private static final long MAX_ENTRY_BYTES = 1L << 30;
    private static final long MAX_MEMORY_BYTES = 1L << 40;
    private static final Duration DEFAULT_MAX_AGE = Duration.ofSeconds(60);
    private static final Duration MAX_LIFETIME = Duration.ofDays(3_650);

    /** By default, an object may fill this fraction of its cache. */
    private static final int OBJECTS_PER_CACHE = 256;

    private final List<HaproxySection> sections;
    private final Set<HaproxySection> used = new LinkedHashSet<>();

    public CacheSections(List<HaproxySection> sections) {
        this.sections = sections;
    }

    public Optional<HaproxySection> find(String name) {
        return sections.stream().filter(section -> section.name().equals(name)).findFirst();
    }

    /** Returns the longest lifetime of a section's entries, which is zero if it stores no responses. */
    public static Duration maxAge(HaproxySection section) {
        if (section.use("early-hints only").isPresent()) {
            return Duration.ZERO;
        }
        return section.use("max-age")
                .map(line -> AcceptedValues.within(
                        Duration.ofSeconds(number(line)), Duration.ZERO, MAX_LIFETIME, line.entry()))
                .orElse(DEFAULT_MAX_AGE);
    }

    /** Records that a route stores responses in a section's cache. */
    public void use(HaproxySection section) {
        used.add(section);
    }

    /** Writes the sizes and gives the sections their verdicts, once all routes are translated. */
    public void writeTo(OutputMap document) {
        sections.stream()
                .flatMap(section -> section.all("early-hints").stream())
                .filter(line -> !line.is("early-hints off"))
                .forEach(line -> line.entry().unsupported("Headgate's cache sends no 103 Early Hints."));
        if (used.isEmpty()) {
            return;
        }
        long memory = Math.min(used.stream().mapToLong(CacheSections::bytes).sum(), MAX_MEMORY_BYTES);
        long largest = used.stream().mapToLong(CacheSections::objectBytes).max().orElseThrow();
        long entry = Math.clamp(largest, MIN_ENTRY_BYTES, Math.min(memory / CacheConfig.MIN_ENTRIES, MAX_ENTRY_BYTES));
        OutputMap cache = document.map(CacheConfig.KEY)
                .put("memory", Units.size(memory))
                .put("max-entry-size", Units.size(entry));
        for (HaproxySection section : used) {
            cache.source(section.header().entry());
            report(section, entry);
        }
    }

    private void report(HaproxySection section, long entryBytes) {
        HaproxyDirective header = section.header();
        header.entry().translated();
        if (used.size() > 1) {
            header.entry().differs("All sections are one cache, with the sum of their sizes.");
        }
        if (objectBytes(section) != entryBytes) {
            section.use("max-object-size")
                    .orElse(header)
                    .entry()
                    .differs("Headgate stores responses of up to " + Units.size(entryBytes)
                            + (objectBytes(section) > entryBytes ? ", an eighth of cache.memory." : "."));
        }
        if (section.use("process-vary")
                .filter(line -> line.is("process-vary on"))
                .isEmpty()) {
            header.entry().differs("Headgate also stores responses with Vary, each variant separately.");
        }
        for (HaproxyDirective line : section.ownDirectives()) {
            if (line.is("max-secondary-entries")) {
                line.entry().differs("Only the size of the cache limits the number of variants.");
            } else if (!line.word(0).matches("total-max-size|max-object-size|max-age|process-vary|early-hints")) {
                line.entry().unsupported("Headgate has no equivalent.");
            }
        }
    }

    private static long bytes(HaproxySection section) {
        HaproxyDirective size =
                section.use("total-max-size").orElseThrow(() -> section.header().error("total-max-size is missing"));
        return Math.clamp(number(size), 1, MAX_MEMORY_BYTES / MIB) * MIB;
    }

    private static long objectBytes(HaproxySection section) {
        return section.use("max-object-size")
                .map(CacheSections::number)
                .filter(bytes -> bytes > 0)
                .orElse(bytes(section) / OBJECTS_PER_CACHE);
    }

    private static long number(HaproxyDirective line) {
        if (!line.word(1).matches("[0-9]{1,10}[a-zA-Z]*")) {
            throw line.error(line.word(1) + " (expected: a number)");
        }
        String digits = line.word(1).replaceFirst("\\D+", "");
        if (!digits.equals(line.word(1))) {
            line.entry().differs("HAProxy reads no unit here, so the value is " + digits + ".");
        }
        return Long.parseLong(digits);
    }
}
