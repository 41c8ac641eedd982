package io.headgate.bench.overload;

import java.util.Collections;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** The {@code headgate_memory_*} samples of one scrape, by series. Empty if the subject has none or did not respond. */
record MemoryMetrics(SortedMap<String, Double> samples) {
    static final MemoryMetrics NONE = parse("");

    static MemoryMetrics parse(String page) {
        var samples = new TreeMap<String, Double>();
        page.lines().filter(line -> line.startsWith("headgate_memory_")).forEach(line -> {
            int space = line.lastIndexOf(' ');
            samples.put(line.substring(0, space), Double.parseDouble(line.substring(space + 1)));
        });
        return new MemoryMetrics(Collections.unmodifiableSortedMap(samples));
    }

    String pressure() {
        Double level = samples.get("headgate_memory_pressure");
        return level == null ? "?" : Long.toString(level.longValue());
    }

    SortedMap<String, Long> reservations() {
        var reserved = new TreeMap<String, Long>();
        samples.forEach((series, bytes) -> {
            if (series.startsWith("headgate_memory_bytes{") && series.contains("kind=\"reserved\"")) {
                reserved.put(series, bytes.longValue());
            }
        });
        return reserved;
    }

    OptionalLong reservedBytes() {
        return reservations().values().stream().mapToLong(Long::longValue).reduce(Long::sum);
    }
}
