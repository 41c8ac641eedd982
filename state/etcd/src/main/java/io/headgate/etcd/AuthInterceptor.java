package io.headgate.etcd;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.headgate.etcd.auth.AuthTokens;
import io.headgate.etcd.auth.ClientCertificateNames;
import io.headgate.etcd.auth.DeferredCallListener;
import io.headgate.etcd.auth.EtcdCaller;
import io.headgate.etcd.auth.MethodRule;
import io.headgate.store.Member;
import io.headgate.store.auth.AccessRights;
import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.AuthState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the {@link EtcdCaller} of each call and applies the method's {@link MethodRule}. Called on any event loop.
 *
 * <p>A client may have logged in or been granted a role on a member that is ahead of this one. So before it rejects
 * credentials, the member catches up and checks them again.
 */
final class AuthInterceptor implements ServerInterceptor {
    /** The header that carries the token on the JSON gateway, and that some gRPC clients use. */
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final String BEARER = "Bearer ";

    private static final Status LOCKED_OUT =
            Status.PERMISSION_DENIED.withDescription("headgate: " + EtcdServer.REJECTS_CLIENTS);

    private static final Status CANNOT_DISABLE = Status.FAILED_PRECONDITION.withDescription(
            "headgate: authentication cannot be disabled, because this member requires no client certificates."
                    + " First restart the members with --client-ca FILE, or with --allow-anonymous.");

    private final Member member;
    private final EtcdEventLoops loops;
    private final ClientCertificateNames certificates;
    private final boolean needsAuthentication;
    private final Duration tokenTtl;

    AuthInterceptor(
            Member member, EtcdEventLoops loops, ClientCertificateNames certificates, EtcdServerSettings settings) {
        needsAuthentication = settings.needsAuthentication();
        tokenTtl = settings.limits().authTokenTtl();
        this.member = member;
        this.loops = loops;
        this.certificates = certificates;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodRule rule =
                MethodRule.of(call.getMethodDescriptor().getFullMethodName()).orElse(null);
        if (rule == null) {
            return reject(call, EtcdError.PERMISSION_DENIED.status());
        }
        if (rule == MethodRule.OPEN) {
            return next.startCall(call, headers);
        }
        if (rule == MethodRule.ROOT_LINEARIZABLE) {
            return admitAfter(member.readIndex(), rule, call, headers, next);
        }
        AuthState auth = member.keyspace().auth();
        EtcdCaller caller = identify(auth, call, headers);
        boolean mayLag = caller.principal().equals(AuthPrincipal.INVALID_TOKEN)
                || (!rule.isMetBy(caller.rights(auth)) && !caller.principal().equals(AuthPrincipal.ANONYMOUS));
        return mayLag
                ? admitAfter(EtcdCaller.catchUp(member).exceptionally(_ -> 0L), rule, call, headers, next)
                : admit(caller, rule, call, headers, next);
    }

    /** A token takes precedence over a certificate, as in etcd. */
    private EtcdCaller identify(AuthState auth, ServerCall<?, ?> call, Metadata headers) {
        String token = token(headers);
        return new EtcdCaller(
                token == null
                        ? certificates.principal(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                        : AuthTokens.verify(auth.tokenKey(), token, Instant.now(), tokenTtl),
                needsAuthentication);
    }

    /** Some clients send an empty token before they have logged in. */
    private static @Nullable String token(Metadata headers) {
        String token = headers.get(EtcdAuthMethods.TOKEN);
        if (token == null) {
            token = headers.get(AUTHORIZATION);
        }
        if (token == null || token.isEmpty()) {
            return null;
        }
        return token.startsWith(BEARER) ? token.substring(BEARER.length()) : token;
    }

    private <Q, R> ServerCall.Listener<Q> admitAfter(
            CompletableFuture<Long> caughtUp,
            MethodRule rule,
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next) {
        var deferred = new DeferredCallListener<Q>();
        var _ = caughtUp.whenCompleteAsync(
                (_, failure) -> {
                    if (!call.isCancelled()) {
                        deferred.start(
                                failure == null
                                        ? admit(
                                                identify(member.keyspace().auth(), call, headers),
                                                rule,
                                                call,
                                                headers,
                                                next)
                                        : reject(call, UnaryHandler.statusOf(failure)));
                    }
                },
                loops.current());
        return deferred;
    }

    private <Q, R> ServerCall.Listener<Q> admit(
            EtcdCaller caller, MethodRule rule, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Status denial = denial(caller, rule);
        if (denial == null && needsAuthentication && isAuthDisable(call)) {
            denial = CANNOT_DISABLE;
        }
        if (denial != null) {
            return reject(call, denial);
        }
        ServerCall.Listener<Q> listener = next.startCall(caller.attachTo(call), headers);
        return rule == MethodRule.WATCH || rule == MethodRule.CHECKED_BY_HANDLER
                ? listener
                : new Recheck<>(listener, call, caller, rule);
    }

    private static boolean isAuthDisable(ServerCall<?, ?> call) {
        return call.getMethodDescriptor().getFullMethodName().equals(EtcdAuthMethods.AUTH_DISABLE.getFullMethodName());
    }

    private @Nullable Status denial(EtcdCaller caller, MethodRule rule) {
        AuthState auth = member.keyspace().auth();
        if (caller.isLockedOut(auth)) {
            return LOCKED_OUT;
        }
        AccessRights rights = caller.rights(auth);
        return rule == MethodRule.WATCH || rule.isMetBy(rights)
                ? null
                : EtcdError.of(rights.denial()).status();
    }

    private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /**
     * Applies the rule again when the request is complete, which is when the handler acts. Otherwise a client could
     * start a call and hold its request back until it has lost the right. Confined to the call's event loop.
     */
    private final class Recheck<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final EtcdCaller caller;
        private final MethodRule rule;

        Recheck(ServerCall.Listener<Q> handler, ServerCall<Q, ?> call, EtcdCaller caller, MethodRule rule) {
            super(handler);
            this.call = call;
            this.caller = caller;
            this.rule = rule;
        }

        @Override
        public void onHalfClose() {
            Status denial = denial(caller, rule);
            if (denial == null) {
                super.onHalfClose();
            } else {
                call.close(denial, new Metadata());
            }
        }
    }
}
