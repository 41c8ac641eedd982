package io.headgate.fleet.sealed;

import io.headgate.fleet.store.StoreAddress;
import io.headgate.store.BackupReader;
import io.headgate.store.BackupWriter;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A store member in this process that can be replaced behind its clients' backs. As with a gRPC client that reconnects
 * by itself, their requests then reach the new member while their watches stay silent. Thread-safe.
 */
final class RestorableStore implements StoreAddress, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<EphemeralMember> members = new CopyOnWriteArrayList<>(List.of(new EphemeralMember()));

    /** Counts the requests of all connections. */
    final AtomicInteger requests = new AtomicInteger();

    /** Makes the start of one transaction time out. */
    final AtomicBoolean timesOutOnce = new AtomicBoolean();

    @Override
    public Store connect(Duration timeout) {
        return (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (_, method, arguments) -> {
                    requests.incrementAndGet();
                    if (method.getName().equals("begin") && timesOutOnce.getAndSet(false)) {
                        throw new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ true, "timed out");
                    }
                    try {
                        return method.invoke(direct(), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Returns a client of the current member. */
    Store direct() {
        return new MemberStore(members.getLast(), TIMEOUT);
    }

    long revision() {
        return members.getLast().keyspace().revision();
    }

    byte[] backup() {
        var bytes = new ByteArrayOutputStream();
        try (BackupWriter writer = members.getLast().backup().join()) {
            ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
            for (boolean hasMore = true; hasMore; ) {
                hasMore = writer.write(buffer.clear());
                bytes.write(buffer.array(), 0, buffer.position());
            }
        }
        return bytes.toByteArray();
    }

    void restore(byte[] backup) throws IOException {
        members.add(new EphemeralMember(
                BackupReader.read(new ByteArrayInputStream(backup)).keyspace()));
    }

    void replaceWithEmpty() {
        members.add(new EphemeralMember());
    }

    /** Stops the store until it is restored or replaced. */
    @Override
    public void close() {
        members.forEach(EphemeralMember::close);
    }

    @Override
    public String toString() {
        return "test";
    }
}
