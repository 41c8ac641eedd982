package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** The counterpart of {@link UsageProcess} that runs the classes of an older release, by reflection. */
final class PreviousUsageProcess implements CountingProcess {
    private final ClassLoader release;
    private final Object sync;
    private final Object series;
    private long nowNanos;

    PreviousUsageProcess(ClassLoader release, UsageStorage storage, int number) {
        this.release = release;
        Object adapter =
                Proxy.newProxyInstance(release, new Class<?>[] {type("UsageStorage")}, (_, method, arguments) -> {
                    try {
                        return UsageStorage.class
                                .getMethod(method.getName(), method.getParameterTypes())
                                .invoke(storage, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
        Consumer<String> problems = _ -> {};
        Object secret = create("UsageSecret", (Object) UsageProcess.SECRET.encode());
        sync = create("UsageSync", adapter, secret, (long) number << 32, problems, 0L);
        UsagePeriod day = UsageProcess.day(UsageProcess.TODAY_MILLIS);
        LongFunction<Object> calendar = _ -> create("UsagePeriod", day.series(), day.startSeconds(), day.endSeconds());
        series = call(sync, "open", calendar, UsageProcess.TODAY_MILLIS);
    }

    @Override
    public boolean tryCount(int key, long units, long limit) {
        return (boolean) call(call(ledger(), "counter", key(key), Integer.MAX_VALUE), "tryAdd", units, limit);
    }

    @Override
    public long used(int key) {
        return (long) call(ledger(), "used", key(key));
    }

    @Override
    public long position() {
        return (long) call(call(ledger(), "head"), "position");
    }

    @Override
    public void roundAt(long nanos) throws IOException {
        nowNanos = nanos;
        callSync("round", UsageProcess.TODAY_MILLIS, nanos);
    }

    @Override
    public long pauseNanos(long nanos, Random random) {
        return random.nextLong(800_000_000, 1_000_000_000);
    }

    @Override
    public void reset(int key) throws IOException {
        callSync("reset", ledger(), key(key), nowNanos);
    }

    private Object ledger() {
        return call(series, "ledger", UsageProcess.TODAY_MILLIS);
    }

    private Object key(int number) {
        UsageKey key = UsageProcess.key(number);
        return create("UsageKey", key.high(), key.low());
    }

    private Class<?> type(String name) {
        try {
            return release.loadClass("io.headgate.fleet.usage." + name);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private Object create(String name, Object... arguments) {
        Constructor<?> constructor = type(name).getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        try {
            return constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private void callSync(String name, Object... arguments) throws IOException {
        try {
            call(sync, name, arguments);
        } catch (UncheckedIOException e) {
            throw new IOException(e);
        }
    }

    private static Object call(Object target, String name, Object... arguments) {
        Method method = Stream.of(target.getClass().getDeclaredMethods())
                .filter(its -> its.getName().equals(name) && its.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw switch (e.getCause()) {
                case IOException cause -> new UncheckedIOException(cause);
                case RuntimeException cause -> cause;
                case null, default -> new IllegalStateException(e);
            };
        }
    }
}
