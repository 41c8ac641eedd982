package io.headgate.bench.store;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.SplittableRandom;

/**
 * Generates the requests of a store benchmark and validates the responses. Each client has one call in flight; each
 * writing client has its own keys, so it knows their values. Confined to one thread.
 */
public interface StoreWorkload {

    /** The gRPC method that all call. */
    String method();

    /** Whether there is anything left to ask. */
    default boolean hasNext() {
        return true;
    }

    /** The next message of a client. */
    byte[] next(int client);

    /** Whether that answers the client's last message, and takes note of what was written. */
    boolean accept(int client, byte[] answer);

    /** Puts one random key. */
    final class Puts implements StoreWorkload {
        private final Choice choice;
        private final ExpectedKeys keys;
        private final long[] tags;

        Puts(ExpectedKeys keys, int clients) {
            this.choice = new Choice(keys.size(), clients);
            this.keys = keys;
            this.tags = new long[clients];
        }

        @Override
        public String method() {
            return EtcdWireMessages.PUT;
        }

        @Override
        public byte[] next(int client) {
            tags[client] = keys.newTag();
            return EtcdWireMessages.put(ExpectedKeys.key(choice.next(client)), ExpectedKeys.value(tags[client]));
        }

        @Override
        public boolean accept(int client, byte[] answer) {
            int index = choice.last(client);
            long revision = EtcdWireMessages.revisionOf(answer);
            boolean later = revision > keys.modRevision(index);
            keys.acknowledged(index, tags[client], revision);
            return later;
        }
    }

    /** Puts one random key if it is as this client left it, which it always is. */
    final class Transactions implements StoreWorkload {
        private final Choice choice;
        private final ExpectedKeys keys;
        private final long[] tags;

        Transactions(ExpectedKeys keys, int clients) {
            this.choice = new Choice(keys.size(), clients);
            this.keys = keys;
            this.tags = new long[clients];
        }

        @Override
        public String method() {
            return EtcdWireMessages.TXN;
        }

        @Override
        public byte[] next(int client) {
            int index = choice.next(client);
            tags[client] = keys.newTag();
            return EtcdWireMessages.putIfUnchanged(
                    ExpectedKeys.key(index), ExpectedKeys.value(tags[client]), keys.modRevision(index));
        }

        @Override
        public boolean accept(int client, byte[] answer) {
            if (!EtcdWireMessages.succeeded(answer)) {
                return false;
            }
            keys.acknowledged(choice.last(client), tags[client], EtcdWireMessages.revisionOf(answer));
            return true;
        }
    }

    /** Reads one random key, linearizably. */
    final class Gets implements StoreWorkload {
        private final Choice choice;
        private final ExpectedKeys keys;

        Gets(ExpectedKeys keys, int clients) {
            this.choice = new Choice(keys.size(), clients);
            this.keys = keys;
        }

        @Override
        public String method() {
            return EtcdWireMessages.RANGE;
        }

        @Override
        public byte[] next(int client) {
            return EtcdWireMessages.get(ExpectedKeys.key(choice.next(client)));
        }

        @Override
        public boolean accept(int client, byte[] answer) {
            var found = EtcdWireMessages.parseRange(answer).keys();
            return found.size() == 1 && found.getFirst().value().equals(keys.expectedValue(choice.last(client)));
        }
    }

    /** Reads {@code length} keys from a random one on, linearizably. */
    final class Ranges implements StoreWorkload {
        private final SplittableRandom random = new SplittableRandom(1);
        private final ExpectedKeys keys;
        private final int length;
        private final int[] starts;

        Ranges(ExpectedKeys keys, int clients, int length) {
            this.keys = keys;
            this.length = length;
            this.starts = new int[clients];
        }

        @Override
        public String method() {
            return EtcdWireMessages.RANGE;
        }

        @Override
        public byte[] next(int client) {
            starts[client] = random.nextInt(keys.size() - length);
            return EtcdWireMessages.range(ExpectedKeys.key(starts[client]), ExpectedKeys.key(starts[client] + length));
        }

        @Override
        public boolean accept(int client, byte[] answer) {
            var found = EtcdWireMessages.parseEnds(answer);
            return found.sent() == length
                    && isStored(starts[client], found.first())
                    && isStored(starts[client] + length - 1, found.last());
        }

        private boolean isStored(int index, EtcdWireMessages.KeyValue found) {
            return found.key().equals(ExpectedKeys.key(index)) && found.value().equals(keys.expectedValue(index));
        }
    }

    /** Sends each of some messages once; whatever is answered is right. */
    record Each(String method, Iterator<byte[]> messages) implements StoreWorkload {
        @Override
        public boolean hasNext() {
            return messages.hasNext();
        }

        @Override
        public byte[] next(int client) {
            return messages.next();
        }

        @Override
        public boolean accept(int client, byte[] answer) {
            return true;
        }
    }

    /** Puts every key once, many in one transaction. */
    final class Fill implements StoreWorkload {
        /** etcd takes 128 operations; 100 of ours are 30 KB. */
        private static final int BATCH = 100;

        private final ExpectedKeys keys;
        private final int[] starts;
        private int next;
        private long answeredNanos = System.nanoTime();
        private long longestPauseNanos;

        Fill(ExpectedKeys keys, int clients) {
            this.keys = keys;
            this.starts = new int[clients];
        }

        @Override
        public String method() {
            return EtcdWireMessages.TXN;
        }

        @Override
        public boolean hasNext() {
            return next < keys.size();
        }

        @Override
        public byte[] next(int client) {
            starts[client] = next;
            next = Math.min(keys.size(), next + BATCH);
            var batch = new ArrayList<EtcdWireMessages.KeyValue>();
            for (int index = starts[client]; index < next; index++) {
                batch.add(new EtcdWireMessages.KeyValue(ExpectedKeys.key(index), ExpectedKeys.value(tag(index)), 0));
            }
            return EtcdWireMessages.putAll(batch);
        }

        @Override
        public boolean accept(int client, byte[] answer) {
            long now = System.nanoTime();
            longestPauseNanos = Math.max(longestPauseNanos, now - answeredNanos);
            answeredNanos = now;
            long revision = EtcdWireMessages.revisionOf(answer);
            int end = Math.min(keys.size(), starts[client] + BATCH);
            for (int index = starts[client]; index < end; index++) {
                keys.filled(index, tag(index), revision);
            }
            return EtcdWireMessages.succeeded(answer);
        }

        /** The longest time in which no client got an answer. */
        double longestPauseMillis() {
            return longestPauseNanos / 1e6;
        }

        /** Below zero, where {@link ExpectedKeys#newTag} never comes. */
        private static long tag(int index) {
            return -1L - index;
        }
    }

    /** A client's random key among those that are its own. The same sequence in every run. */
    final class Choice {
        private final SplittableRandom random = new SplittableRandom(1);
        private final int size;
        private final int[] last;

        Choice(int size, int clients) {
            this.size = size;
            this.last = new int[clients];
        }

        int next(int client) {
            int clients = last.length;
            last[client] = client + clients * random.nextInt(size / clients);
            return last[client];
        }

        int last(int client) {
            return last[client];
        }
    }
}
