package io.headgate.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.memory.MemoryReading;
import io.headgate.proxy.memory.MemoryReading.Ceiling;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures this process's memory against its cgroups, the machine, {@code -XX:MaxRAM} and the JVM's own limits. The
 * capacity is what the process has plus what is still free, so other programs lower it. Confined to one thread.
 */
public final class MemoryProbe {
    private static final Path PROC = Path.of("/proc");
    private static final Path CGROUPS = Path.of("/sys/fs/cgroup");

    /** A cgroup's limit may change while the process runs. */
    private static final long LIMITS_NANOS = 10_000_000_000L;

    /** The margin for cached files and for growth between two measurements is this fraction of the limit. */
    private static final int MARGIN_DIVISOR = 32;

    private static final long MAX_MARGIN_BYTES = 256L << 20;

    /** The room that is always kept for a command in the same cgroup, such as {@code headgate handover}. */
    private static final long COMMAND_BYTES = 32L << 20;

    /** The further room that is kept for the successor of a handover, without a warm-up. */
    private static final long SUCCESSOR_BYTES = 128L << 20;

    /** Half of a limit's excess over this is kept for a successor. Smaller nodes need all of theirs. */
    private static final long SMALL_NODE_BYTES = 256L << 20;

    /** A collector needs this much of the heap to be free. */
    private static final int FREE_HEAP_PERCENT = 10;

    private final Path proc;
    private final Path mount;
    private final long maxRamBytes;
    private final long maxDirectBytes = IoTransport.maxDirectBytes();
    private final List<MemoryPoolMXBean> heapPools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
    private final BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .findAny()
            .orElseThrow();

    private CgroupMemory cgroups;
    private long limitsNanos = System.nanoTime();

    public MemoryProbe() {
        this(PROC, CGROUPS, limitOfJvm());
    }

    MemoryProbe(Path proc, Path mount, long maxRamBytes) {
        this.proc = proc;
        this.mount = mount;
        this.maxRamBytes = maxRamBytes;
        cgroups = CgroupMemory.of(proc, mount);
    }

    /** Returns the lowest of the cgroups' limits, the machine's memory and {@code -XX:MaxRAM}. */
    public static long limitBytes() {
        return Math.min(limitOfJvm(), CgroupMemory.ofThisProcess().limitBytes());
    }

    /** Returns {@code -XX:MaxRAM} if it is set. Outside Linux, where nothing else is known, at most the machine's. */
    private static long limitOfJvm() {
        long bytes = CgroupMemory.ofMachine(PROC).isEmpty()
                ? ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize()
                : Long.MAX_VALUE;
        try {
            VMOption option = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption("MaxRAM");
            boolean isSet =
                    option.getOrigin() != VMOption.Origin.DEFAULT && option.getOrigin() != VMOption.Origin.ERGONOMIC;
            return isSet ? Math.min(bytes, Long.parseLong(option.getValue())) : bytes;
        } catch (IllegalArgumentException _) {
            return bytes; // This JVM has no such option.
        }
    }

    public MemorySample sample(long nowNanos) {
        if (nowNanos - limitsNanos >= LIMITS_NANOS) {
            limitsNanos = nowNanos;
            cgroups = CgroupMemory.of(proc, mount);
        }
        long residentBytes = CgroupMemory.residentBytes(proc);
        long socketBytes = cgroups.socketBytes();
        long ownBytes = residentBytes + socketBytes;
        List<CgroupMemory.Usage> usages = new ArrayList<>(cgroups.usages());
        CgroupMemory.ofMachine(proc).ifPresent(usages::add);
        usages.add(new CgroupMemory.Usage(maxRamBytes, ownBytes));
        long limitBytes = Long.MAX_VALUE;
        long capacityBytes = Long.MAX_VALUE;
        long freeBytes = Long.MAX_VALUE;
        long otherBytes = 0;
        for (CgroupMemory.Usage usage : usages) {
            long others = Math.max(0, usage.usedBytes() - ownBytes);
            long capacity = capacityBytes(usage.limitBytes(), others);
            limitBytes = Math.min(limitBytes, usage.limitBytes());
            freeBytes = Math.min(freeBytes, usage.limitBytes() - usage.usedBytes());
            if (capacity < capacityBytes) {
                capacityBytes = capacity;
                otherBytes = others;
            }
        }
        long liveBytes = 0;
        long oldBytes = 0;
        for (MemoryPoolMXBean pool : heapPools) {
            MemoryUsage collected = pool.getCollectionUsage();
            liveBytes += collected == null ? 0 : collected.getUsed();
            // Only pools of lasting objects support that threshold.
            oldBytes += pool.isUsageThresholdSupported() ? pool.getUsage().getUsed() : 0;
        }
        Runtime runtime = Runtime.getRuntime();
        var reading = new MemoryReading(
                limitBytes,
                freeBytes,
                new Ceiling(ownBytes, capacityBytes),
                new Ceiling(direct.getTotalCapacity(), maxDirectBytes / 100 * (100 - FREE_HEAP_PERCENT)),
                new Ceiling(liveBytes, runtime.maxMemory() / 100 * (100 - FREE_HEAP_PERCENT)));
        return new MemorySample(reading, residentBytes, runtime.totalMemory(), oldBytes, socketBytes, otherBytes);
    }

    /** While a successor or a predecessor runs, it is among the others, and has the room that is otherwise kept. */
    private static long capacityBytes(long limitBytes, long otherBytes) {
        long marginBytes = Math.clamp(limitBytes / MARGIN_DIVISOR, CgroupMemory.RESERVE_BYTES, MAX_MARGIN_BYTES);
        long successorBytes = Math.clamp((limitBytes - SMALL_NODE_BYTES) / 2, 0, SUCCESSOR_BYTES);
        return Math.max(0, limitBytes - marginBytes - Math.max(otherBytes, COMMAND_BYTES + successorBytes));
    }
}
