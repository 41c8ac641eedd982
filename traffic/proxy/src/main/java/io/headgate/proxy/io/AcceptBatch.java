package io.headgate.proxy.io;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Makes a listening socket of the epoll transport accept several connections in each iteration of its event loop.
 *
 * <p>Netty 4.2 accepts only one, because it compares the new descriptor with a number of bytes to guess whether more
 * are waiting. On a busy loop, the last of a burst of clients would wait for as many iterations as there are clients.
 */
public final class AcceptBatch extends DefaultMaxMessagesRecvByteBufAllocator {
    /** Established connections wait while these are set up. */
    static final int CONNECTIONS = 16;

    public AcceptBatch() {
        super(CONNECTIONS);
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return 0;
            }

            @Override
            public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
                return super.continueReading(UncheckedBooleanSupplier.TRUE_SUPPLIER);
            }
        };
    }
}
