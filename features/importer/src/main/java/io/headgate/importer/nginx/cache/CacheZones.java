package io.headgate.importer.nginx.cache;

import io.headgate.configuration.cache.CacheConfig;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.Units;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The zones of {@code *_cache_path}. Those that routes use become the top-level key {@code cache}. Not thread-safe. */
public final class CacheZones {
    private static final long MIB = 1L << 20;

    /** Stands for a zone without {@code max_size}, which may fill its file system. */
    private static final long UNBOUNDED_ZONE_BYTES = 1_024 * MIB;

    private static final long MAX_ZONE_BYTES = 1L << 46;

    /** nginx leaves memory to the page cache. A quarter of the disk, within these bounds, takes its place. */
    private static final long MIN_MEMORY_BYTES = 64 * MIB;

    private static final long MAX_MEMORY_BYTES = 512 * MIB;

    private final Map<String, NginxDirective> zones = new HashMap<>();
    private final Set<NginxDirective> used = new LinkedHashSet<>();

    public CacheZones(NginxDirective http) {
        http.descendants()
                .filter(directive -> directive.name().matches("(proxy|fastcgi|uwsgi)_cache_path"))
                .forEach(path -> path.option("keys_zone").ifPresent(zone -> zones.put(zone.split(":", -1)[0], path)));
    }

    /** Returns the directive that defines a zone, unless it is in a file that is not imported. */
    public Optional<NginxDirective> find(String name) {
        return Optional.ofNullable(zones.get(name));
    }

    /** Records that a route stores responses in a zone. */
    public void use(NginxDirective zone) {
        used.add(zone);
    }

    /** Writes the sizes, once all routes are translated. */
    public void writeTo(OutputMap document) {
        if (used.isEmpty()) {
            return;
        }
        long disk = used.stream().map(CacheZones::bytes).reduce(0L, (a, b) -> Math.min(a + b, MAX_ZONE_BYTES));
        long step = CacheConfig.MIN_ENTRIES * MIB;
        long memory = Math.clamp(disk / 4 / step * step, MIN_MEMORY_BYTES, MAX_MEMORY_BYTES);
        OutputMap cache =
                document.map(CacheConfig.KEY).put("memory", Units.size(memory)).put("disk", Units.size(disk));
        for (NginxDirective zone : used) {
            cache.source(zone.entry());
            zone.entry()
                    .differs((used.size() == 1 ? "The cache is" : "All zones are one cache")
                            + " in Headgate's data directory. It stores responses of up to "
                            + Units.size(memory / CacheConfig.MIN_ENTRIES) + ", an eighth of cache.memory.");
            if (zone.option("max_size").isEmpty()) {
                zone.entry().differs("Without max_size, the zone counts as " + Units.size(bytes(zone)) + ".");
            }
            if (zone.option("min_free").isPresent()) {
                zone.entry().differs("min_free has no equivalent.");
            }
        }
    }

    private static long bytes(NginxDirective zone) {
        return zone.option("max_size")
                .map(size -> Math.clamp(NginxValues.bytes(zone, size), MIB, MAX_ZONE_BYTES) / MIB * MIB)
                .orElse(UNBOUNDED_ZONE_BYTES);
    }
}
