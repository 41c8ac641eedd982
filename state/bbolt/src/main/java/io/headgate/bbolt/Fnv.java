package io.headgate.bbolt;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Computes the 64-bit FNV-1a hash (Fowler, Noll, Vo). */
final class Fnv {
    private static final long PRIME = 0x100000001b3L;
    private static final long BASIS = 0xcbf29ce484222325L;

    private Fnv() {}

    static long hash(MemorySegment bytes) {
        long hash = BASIS;
        for (long i = 0; i < bytes.byteSize(); i++) {
            hash = (hash ^ (bytes.get(ValueLayout.JAVA_BYTE, i) & 0xff)) * PRIME;
        }
        return hash;
    }
}
