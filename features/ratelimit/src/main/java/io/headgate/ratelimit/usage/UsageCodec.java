package io.headgate.ratelimit.usage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The stored form of the log and the inbox. Numbers are unsigned LEB128, except hashes and writers. */
final class UsageCodec {
    private static final int VERSION = 1;
    private static final int BATCH = 1;
    private static final int RESET = 2;

    private UsageCodec() {}

    static byte[] encode(UsageHead head) {
        return new Encoder()
                .number(head.position())
                .number(head.checkpoint())
                .number(head.checkpointBytes())
                .number(head.trimmed())
                .bytes();
    }

    static UsageHead head(byte[] bytes) throws IOException {
        var in = new Decoder(bytes);
        return new UsageHead(in.number(), in.number(), (int) in.number(), in.number());
    }

    static byte[] encode(UsageEntry entry) {
        return switch (entry) {
            case UsageEntry.Batch(var writer, var counts) ->
                new Encoder().number(BATCH).fixed(writer).byKey(counts).bytes();
            case UsageEntry.Sum(var aggregator, var counts, var recentWriters) ->
                new Encoder()
                        .number(BATCH)
                        .fixed(aggregator)
                        .byKey(counts)
                        .number(recentWriters)
                        .bytes();
            case UsageEntry.Reset(var key) ->
                new Encoder().number(RESET).key(key).bytes();
        };
    }

    static UsageEntry entry(byte[] bytes) throws IOException {
        var in = new Decoder(bytes);
        return switch ((int) in.number()) {
            case BATCH -> {
                long writer = in.fixed();
                Map<UsageKey, Long> counts = in.byKey();
                yield in.hasRemaining()
                        ? new UsageEntry.Sum(writer, counts, (int) in.number())
                        : new UsageEntry.Batch(writer, counts);
            }
            case RESET -> new UsageEntry.Reset(in.key());
            default -> throw damaged();
        };
    }

    static byte[] encode(UsageCheckpoint checkpoint) {
        var out = new Encoder()
                .number(checkpoint.position())
                .byKey(checkpoint.counts())
                .byKey(checkpoint.resets())
                .number(checkpoint.writers().size());
        checkpoint.writers().forEach((writer, position) -> out.fixed(writer).number(position));
        return out.bytes();
    }

    static UsageCheckpoint checkpoint(byte[] bytes) throws IOException {
        var in = new Decoder(bytes);
        long position = in.number();
        Map<UsageKey, Long> counts = in.byKey();
        Map<UsageKey, Long> resets = in.byKey();
        Map<Long, Long> writers = new HashMap<>();
        for (long left = in.number(); left > 0; left--) {
            writers.put(in.fixed(), in.number());
        }
        return new UsageCheckpoint(position, counts, resets, writers);
    }

    static byte[] encodeInboxBatch(InboxBatch batch) {
        return new Encoder().id(batch.id()).byKey(batch.counts()).bytes();
    }

    static InboxBatch inboxBatch(byte[] bytes) throws IOException {
        var in = new Decoder(bytes);
        return new InboxBatch(in.id(), in.byKey());
    }

    static byte[] encodeManifest(List<InboxBatch.Id> ids) {
        var out = new Encoder().number(ids.size());
        ids.forEach(out::id);
        return out.bytes();
    }

    static Set<InboxBatch.Id> manifest(byte[] bytes) throws IOException {
        var in = new Decoder(bytes);
        Set<InboxBatch.Id> ids = new LinkedHashSet<>();
        for (long left = in.number(); left > 0; left--) {
            ids.add(in.id());
        }
        return ids;
    }

    static byte[] encodeReceipt(long sequence) {
        return new Encoder().number(sequence).bytes();
    }

    static long receipt(byte[] bytes) throws IOException {
        return new Decoder(bytes).number();
    }

    private static IOException damaged() {
        return new IOException("the stored usage is damaged");
    }

    private static final class Encoder {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final ByteBuffer word = ByteBuffer.allocate(Long.BYTES);

        Encoder() {
            out.write(VERSION);
        }

        Encoder number(long number) {
            long left = number;
            for (; left >>> 7 != 0; left >>>= 7) {
                out.write((int) left | 0x80);
            }
            out.write((int) left);
            return this;
        }

        Encoder fixed(long number) {
            out.writeBytes(word.putLong(0, number).array());
            return this;
        }

        Encoder key(UsageKey key) {
            return fixed(key.high()).fixed(key.low());
        }

        Encoder id(InboxBatch.Id id) {
            return number(id.position()).fixed(id.writer()).number(id.sequence());
        }

        Encoder byKey(Map<UsageKey, Long> numbers) {
            number(numbers.size());
            numbers.forEach((key, number) -> key(key).number(number));
            return this;
        }

        byte[] bytes() {
            return out.toByteArray();
        }
    }

    private static final class Decoder {
        private final ByteBuffer in;

        Decoder(byte[] bytes) throws IOException {
            in = ByteBuffer.wrap(bytes);
            long version = number();
            if (version != VERSION) {
                throw new IOException("the stored usage has format " + version + " (expected: " + VERSION + ")");
            }
        }

        long number() throws IOException {
            long number = 0;
            for (int shift = 0; shift < Long.SIZE - 1 && in.hasRemaining(); shift += 7) {
                byte next = in.get();
                number |= (next & 0x7FL) << shift;
                if (next >= 0) {
                    return number;
                }
            }
            throw damaged();
        }

        long fixed() throws IOException {
            if (in.remaining() < Long.BYTES) {
                throw damaged();
            }
            return in.getLong();
        }

        UsageKey key() throws IOException {
            return new UsageKey(fixed(), fixed());
        }

        InboxBatch.Id id() throws IOException {
            return new InboxBatch.Id(number(), fixed(), number());
        }

        boolean hasRemaining() {
            return in.hasRemaining();
        }

        Map<UsageKey, Long> byKey() throws IOException {
            Map<UsageKey, Long> numbers = new LinkedHashMap<>();
            for (long left = number(); left > 0; left--) {
                numbers.put(key(), number());
            }
            return numbers;
        }
    }
}
