package io.headgate.node.warmup;

import io.headgate.base.ErrorText;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The servers and clients of one warm-up, which are closed in reverse order. Confined to one thread. */
final class WarmUpResources implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUpResources.class);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    <R extends AutoCloseable> R add(R resource) {
        open.push(resource);
        return resource;
    }

    @Override
    public void close() {
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (Exception e) {
                LOG.warn("could not close a part of the warm-up: {}", ErrorText.of(e));
            }
        }
    }
}
