package io.headgate.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Encodes lock calls and replies for peers and gRPC clients: one byte for the kind, then the record's fields in order.
 * Numbers are the signed varints of {@link CodecOutput}, and a list follows its length. Not a stable API.
 */
public final class LockCodec {
    private static final int ACQUIRE = 1;
    private static final int RELEASE = 2;
    private static final int END = 3;
    private static final int KEEP_ALIVE = 4;
    private static final int INSPECT = 5;

    private static final int GRANTED = 1;
    private static final int BLOCKED = 2;
    private static final int DEADLOCK = 3;
    private static final int LOST = 4;
    private static final int FULL = 5;
    private static final int LISTING = 6;
    private static final int UNSUPPORTED = 7;

    private static final List<LockCall.Policy> POLICIES = List.of(LockCall.Policy.values());

    private LockCodec() {}

    public static byte[] encode(LockCall call) {
        return CodecOutput.toArray(sink -> {
            switch (call) {
                case LockCall.Acquire acquire -> {
                    head(sink, ACQUIRE, acquire.owner(), acquire.sequence(), acquire.processId());
                    write(sink, acquire.items(), item -> write(sink, item));
                    sink.octet(POLICIES.indexOf(acquire.policy()));
                    sink.signed(acquire.waitMillis());
                }
                case LockCall.Release(var owner, var sequence, var items, var revision) -> {
                    head(sink, RELEASE, owner, sequence);
                    write(sink, items, item -> write(sink, item));
                    sink.signed(revision);
                }
                case LockCall.End(var owner, var revision) -> head(sink, END, owner, revision);
                case LockCall.KeepAlive(var owners) -> {
                    head(sink, KEEP_ALIVE);
                    write(sink, owners, sink::signed);
                }
                case LockCall.Inspect(var limit) -> head(sink, INSPECT, limit);
            }
        });
    }

    public static byte[] encode(LockReply reply) {
        return CodecOutput.toArray(sink -> {
            switch (reply) {
                case LockReply.Granted(var revision) -> head(sink, GRANTED, revision);
                case LockReply.Blocked(var count, var revision) -> head(sink, BLOCKED, count, revision);
                case LockReply.Deadlock(var count, var processIds) -> {
                    head(sink, DEADLOCK, count);
                    write(sink, processIds, id -> sink.signed(id));
                }
                case LockReply.Lost() -> head(sink, LOST);
                case LockReply.Full() -> head(sink, FULL);
                case LockReply.Listing(var entries) -> {
                    head(sink, LISTING);
                    write(sink, entries, entry -> write(sink, entry));
                }
                case LockReply.Unsupported() -> head(sink, UNSUPPORTED);
            }
        });
    }

    private static void head(CodecOutput sink, int kind, long... numbers) {
        sink.octet(kind);
        for (long number : numbers) {
            sink.signed(number);
        }
    }

    private static <T> void write(CodecOutput sink, List<T> list, Consumer<T> element) {
        sink.unsigned(list.size());
        list.forEach(element);
    }

    private static void write(CodecOutput sink, LockItem item) {
        sink.bytes(item.resource());
        sink.signed(item.modes());
        sink.signed(item.conflicts());
        sink.flag(item.isFair());
    }

    private static void write(CodecOutput sink, LockEntry entry) {
        sink.bytes(entry.resource());
        sink.signed(entry.processId());
        sink.signed(entry.heldModes());
        sink.signed(entry.awaitedModes());
        sink.signed(entry.waitedMillis());
        write(sink, entry.blockers(), id -> sink.signed(id));
    }

    /**
     * Decodes a call.
     *
     * @throws CodecException if the bytes are not exactly one call within the limits of {@link LockCall}
     */
    public static LockCall decodeCall(ByteBuffer bytes) {
        CodecInput source = CodecInput.of(bytes);
        int kind = source.octet();
        LockCall call = switch (kind) {
            case ACQUIRE ->
                new LockCall.Acquire(
                        source.signed(),
                        source.signed(),
                        integer(source),
                        items(source),
                        source.oneOf(POLICIES, "policy"),
                        integer(source));
            case RELEASE -> new LockCall.Release(source.signed(), source.signed(), items(source), source.signed());
            case END -> new LockCall.End(source.signed(), source.signed());
            case KEEP_ALIVE -> new LockCall.KeepAlive(list(source, "owners", LockCall.MAX_OWNERS, source::signed));
            case INSPECT -> new LockCall.Inspect(integer(source));
            default -> throw source.wrong("lock call " + kind, ACQUIRE + ".." + INSPECT);
        };
        source.end();
        return call;
    }

    /**
     * Decodes a reply.
     *
     * @throws CodecException if the bytes are not exactly one reply
     */
    public static LockReply decodeReply(ByteBuffer bytes) {
        CodecInput source = CodecInput.of(bytes);
        int kind = source.octet();
        LockReply reply = switch (kind) {
            case GRANTED -> new LockReply.Granted(source.signed());
            case BLOCKED -> new LockReply.Blocked(integer(source), source.signed());
            case DEADLOCK -> new LockReply.Deadlock(integer(source), processIds(source, LockCall.MAX_ENTRIES));
            case LOST -> new LockReply.Lost();
            case FULL -> new LockReply.Full();
            case LISTING -> new LockReply.Listing(list(source, "entries", LockCall.MAX_ENTRIES, () -> entry(source)));
            case UNSUPPORTED -> new LockReply.Unsupported();
            default -> throw source.wrong("lock reply " + kind, GRANTED + ".." + UNSUPPORTED);
        };
        source.end();
        return reply;
    }

    private static List<LockItem> items(CodecInput source) {
        return list(
                source,
                "items",
                LockCall.MAX_ITEMS,
                () -> new LockItem(resource(source), integer(source), integer(source), source.flag()));
    }

    private static LockEntry entry(CodecInput source) {
        return new LockEntry(
                resource(source),
                integer(source),
                integer(source),
                integer(source),
                source.signed(),
                processIds(source, LockEntry.MAX_BLOCKERS));
    }

    private static List<Integer> processIds(CodecInput source, int limit) {
        return list(source, "process ids", limit, () -> integer(source));
    }

    private static Bytes resource(CodecInput source) {
        Bytes resource = source.bytes();
        if (resource.size() > LockItem.MAX_RESOURCE_BYTES) {
            throw source.wrong("resource of " + resource.size() + " bytes", "at most " + LockItem.MAX_RESOURCE_BYTES);
        }
        return resource;
    }

    private static int integer(CodecInput source) {
        long number = source.signed();
        if (number != (int) number) {
            throw source.wrong("number " + number, "at most 32 bits");
        }
        return (int) number;
    }

    private static <T> List<T> list(CodecInput source, String what, int limit, Supplier<T> element) {
        int count = source.count(what);
        if (count > limit) {
            throw source.wrong(count + " " + what, "at most " + limit);
        }
        List<T> list = new ArrayList<>(count);
        while (list.size() < count) {
            list.add(element.get());
        }
        return list;
    }
}
