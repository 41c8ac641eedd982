package io.headgate.ratelimit.control;

import io.headgate.store.Store;
import java.io.IOException;
import java.nio.file.Path;

/** Copies the manual bans of a stopped standalone node to a store that has none. */
public final class BanTransfer {
    private BanTransfer() {}

    /** Returns whether the node with this state name had any orders. */
    public static boolean copy(Path directory, String name, Store store) throws IOException {
        BanOrders orders = new BanOrderFile(directory, () -> name).read();
        if (orders.equals(BanOrders.NONE)) {
            return false;
        }
        store.put(ControlRecords.ORDERS, ControlRecords.encode(orders));
        return true;
    }
}
