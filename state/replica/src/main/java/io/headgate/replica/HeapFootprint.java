package io.headgate.replica;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** Estimates the heap size of a byte string, on a 64-bit JVM with compressed pointers and compact object headers. */
final class HeapFootprint {

    /** Of a value that is not empty: the byte string, and the head of its array. */
    private static final long VALUE_BYTES = 32;

    /** Where G1 collects garbage, an array that fills half a region takes whole ones. */
    private static final long REGION_BYTES = regionBytes();

    private HeapFootprint() {}

    static long ofValue(int bytes) {
        return ofValue(bytes, REGION_BYTES);
    }

    /** @param regionBytes a power of two; {@link Long#MAX_VALUE} if arrays take what they need */
    static long ofValue(int bytes, long regionBytes) {
        if (bytes == 0) {
            return 0;
        }
        long needed = VALUE_BYTES + bytes;
        return needed < regionBytes / 2 ? needed : Math.ceilDiv(needed, regionBytes) * regionBytes;
    }

    private static long regionBytes() {
        try {
            var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return options != null
                            && Boolean.parseBoolean(
                                    options.getVMOption("UseG1GC").getValue())
                    ? Long.parseLong(options.getVMOption("G1HeapRegionSize").getValue())
                    : Long.MAX_VALUE;
        } catch (IllegalArgumentException _) {
            return Long.MAX_VALUE; // another JVM
        }
    }
}
