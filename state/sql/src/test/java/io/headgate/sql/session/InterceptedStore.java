package io.headgate.sql.session;

import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.Store;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Views of a store in which a test controls one method. */
public final class InterceptedStore {
    private InterceptedStore() {}

    /** Returns a view without a lock table, like etcd. An engine on it uses a table of its own. */
    public static Store withoutLocks(Store store) {
        return withLocks(store, _ -> new LockReply.Unsupported());
    }

    static Store withLocks(Store store, Function<LockCall, LockReply> table) {
        return proxy((_, method, arguments) -> method.getName().equals("lock")
                ? table.apply((LockCall) arguments[0])
                : forward(store, method, arguments));
    }

    /** Returns a view that runs an action whenever a transaction has got its snapshot. */
    static Store afterEachBegin(Store store, Runnable action) {
        return proxy((_, method, arguments) -> {
            Object result = forward(store, method, arguments);
            if (method.getName().equals("begin")) {
                action.run();
            }
            return result;
        });
    }

    private static Store proxy(InvocationHandler handler) {
        return (Store) Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[] {Store.class}, handler);
    }

    private static @Nullable Object forward(Store store, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(store, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
    }
}
