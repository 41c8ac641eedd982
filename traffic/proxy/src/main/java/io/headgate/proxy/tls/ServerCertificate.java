package io.headgate.proxy.tls;

import io.headgate.base.ErrorText;
import io.headgate.pki.CertifiedKey;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A certificate that listeners serve, and its TLS contexts. Key and contexts are created on first use, because a node
 * may have thousands of certificates of which few are requested in an hour. Guarded by its own lock.
 *
 * <p>Each version of each client certificate policy has its own context, so a session cannot be resumed under another.
 * A context's native memory is reference-counted: this object holds one reference, and each connection another.
 */
final class ServerCertificate {
    private final Supplier<CertifiedKey> source;
    private @Nullable CertifiedKey key;
    /** Has an entry for each combination that a configuration has used during the life of this certificate. */
    private final Map<Use, Cached> contexts = new HashMap<>();

    private boolean isRetired;

    private record Use(TlsParameters parameters, ClientAuthPolicy.@Nullable Id clientAuth, boolean isQuic) {}

    /** @param tickets the source of the context's ticket keys; null while the TLS library generates them */
    private record Cached(
            @Nullable ClientAuthPolicy version,
            SslContext context,
            @Nullable SessionTickets tickets) {}

    ServerCertificate(Supplier<CertifiedKey> source) {
        this.source = source;
    }

    SslHandler newHandler(
            ByteBufAllocator allocator,
            TlsParameters parameters,
            @Nullable ClientAuthPolicy clientAuth,
            @Nullable SessionTickets tickets)
            throws SSLException {
        SslContext context = retainContext(parameters, clientAuth, tickets);
        try {
            return context.newHandler(allocator);
        } finally {
            ReferenceCountUtil.release(context);
        }
    }

    /** Returns an engine that the caller must release. */
    SSLEngine newEngine(
            ByteBufAllocator allocator,
            TlsParameters parameters,
            @Nullable ClientAuthPolicy clientAuth,
            @Nullable SessionTickets tickets)
            throws SSLException {
        SslContext context = retainContext(parameters, clientAuth, tickets);
        try {
            return context.newEngine(allocator);
        } finally {
            ReferenceCountUtil.release(context);
        }
    }

    /** Returns a context that the caller must release. */
    SslContext retainContext(
            TlsParameters parameters, @Nullable ClientAuthPolicy clientAuth, @Nullable SessionTickets tickets)
            throws SSLException {
        var use = new Use(parameters, clientAuth == null ? null : clientAuth.id(), /* isQuic= */ false);
        return retain(use, clientAuth, tickets);
    }

    /** Returns a context for QUIC, which the garbage collector frees. */
    SslContext quicContext(
            TlsParameters parameters, @Nullable ClientAuthPolicy clientAuth, @Nullable SessionTickets tickets)
            throws SSLException {
        var use = new Use(parameters, clientAuth == null ? null : clientAuth.id(), /* isQuic= */ true);
        return retain(use, clientAuth, tickets);
    }

    @SuppressWarnings("ReferenceEquality") // an instance of a policy is one version of it
    private synchronized SslContext retain(
            Use use, @Nullable ClientAuthPolicy clientAuth, @Nullable SessionTickets tickets) throws SSLException {
        Cached cached = contexts.get(use);
        if (cached != null && cached.version() == clientAuth) {
            // A configuration creates its first context before a proxy serves it.
            if (tickets != null && cached.tickets() == null) {
                manage(cached.context(), use, clientAuth, tickets);
                contexts.put(use, new Cached(clientAuth, cached.context(), tickets));
            }
            return ReferenceCountUtil.retain(cached.context());
        }
        SslContext context = create(use, clientAuth);
        if (tickets != null) {
            manage(context, use, clientAuth, tickets);
        }
        if (!isRetired) {
            contexts.put(use, new Cached(clientAuth, ReferenceCountUtil.retain(context), tickets));
        }
        if (cached != null) {
            ReferenceCountUtil.release(cached.context());
        }
        return context;
    }

    private void manage(SslContext context, Use use, @Nullable ClientAuthPolicy clientAuth, SessionTickets tickets) {
        tickets.manage(
                context, new SessionScope(use.isQuic(), Objects.requireNonNull(key), use.parameters(), clientAuth));
    }

    private SslContext create(Use use, @Nullable ClientAuthPolicy clientAuth) throws SSLException {
        try {
            if (key == null) {
                key = source.get();
            }
            return use.isQuic()
                    ? QuicContexts.create(key, use.parameters(), clientAuth)
                    : ServerContexts.create(key, use.parameters(), clientAuth);
        } catch (RuntimeException e) {
            throw new SSLException("cannot create a TLS context: " + ErrorText.of(e), e);
        }
    }

    /** Frees each context when its last connection closes. A handshake that has already selected this one proceeds. */
    synchronized void retire() {
        isRetired = true;
        contexts.values().forEach(cached -> ReferenceCountUtil.release(cached.context()));
        contexts.clear();
    }
}
