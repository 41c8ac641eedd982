package io.headgate.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.headgate.etcd.EtcdLogin.Session;
import io.headgate.pki.CertifiedKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls with a login's token, and repeats them after a new login if the server rejects the token. That is safe
 * for writes too, because a rejected call was not executed. Thread-safe; a login runs on the calling thread.
 *
 * <p>A login precedes the first call instead of waiting for a rejection: the server would take a call without a token
 * for one from the user that the client certificate names, and check the wrong permissions.
 */
final class AuthenticatedChannel {
    /** A token can be stale on arrival while an administrator changes several roles in a row. */
    private static final int MAX_ATTEMPTS = 8;

    /** These diagnose a cluster without a leader, where a login cannot succeed, so they log in only if rejected. */
    private static final Set<String> DIAGNOSTICS = Set.of(
            "etcdserverpb.Maintenance/Status", "etcdserverpb.Maintenance/Alarm", "etcdserverpb.Cluster/MemberList");

    private final Channel channel;
    private final @Nullable EtcdLogin login;
    private final @Nullable EtcdClientTls tls;

    /**
     * @param login null if the client is anonymous or identified by its certificate
     * @param tls names that certificate in errors; null if it is unknown
     */
    AuthenticatedChannel(Channel channel, @Nullable EtcdLogin login, @Nullable EtcdClientTls tls) {
        this.channel = channel;
        this.login = login;
        this.tls = tls;
    }

    /** Returns a channel that sends the current token, if there is one. It neither logs in nor retries. */
    Channel current() {
        return with(login == null ? Session.ANONYMOUS : login.cached());
    }

    /** Returns whether a call that is repeated after a member's failure goes to a healthy member. */
    boolean failsOver() {
        return channel instanceof FailoverChannel;
    }

    /** Logs in if there is a login and it has no session. */
    void logIn(CallOptions options) {
        if (login != null) {
            login.session(channel, options);
        }
    }

    /**
     * Runs {@code attempt} on a channel that sends the token.
     *
     * @param loginOptions for logins; they must have a deadline
     * @throws EtcdAccessDenied if the login fails or the user lacks a permission
     */
    <R> R call(MethodDescriptor<?, ?> method, Object request, CallOptions loginOptions, Function<Channel, R> attempt) {
        for (int attempts = 1; ; attempts++) {
            Session session = session(method, loginOptions, attempts);
            try {
                return attempt.apply(with(session));
            } catch (StatusRuntimeException failed) {
                AuthRejection rejection = AuthRejection.of(failed.getStatus().getDescription());
                if (rejection == null || rejection == AuthRejection.WRONG_PASSWORD) {
                    throw failed;
                }
                boolean isFinal = rejection == AuthRejection.NO_PERMISSION && session.token() != null;
                if (login == null || isFinal || attempts == MAX_ATTEMPTS) {
                    throw new EtcdAccessDenied(failed.getStatus().getCode(), explain(rejection, method, request));
                }
                login.discard(session);
            }
        }
    }

    private Session session(MethodDescriptor<?, ?> method, CallOptions options, int attempts) {
        if (login == null) {
            return Session.ANONYMOUS;
        }
        return attempts == 1 && DIAGNOSTICS.contains(method.getFullMethodName())
                ? login.cached()
                : login.session(channel, options);
    }

    private Channel with(Session session) {
        if (session.token() == null) {
            return channel;
        }
        var headers = new Metadata();
        headers.put(EtcdAuthMethods.TOKEN, session.token());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private String explain(AuthRejection rejection, MethodDescriptor<?, ?> method, Object request) {
        if (rejection == AuthRejection.NO_PERMISSION) {
            return "permission denied: " + user() + " needs " + RequiredAccess.of(method, request);
        }
        return login == null && rejection == AuthRejection.NO_USER
                ? "the store requires a login: configure a user and a password file, or a client certificate"
                : "the store repeatedly rejected the credentials of " + user();
    }

    private String user() {
        if (login != null) {
            return "user " + login.user();
        }
        Path certificate = tls == null ? null : tls.certificate();
        if (tls == null || certificate == null) {
            return "the client";
        }
        try {
            return "user " + CertifiedKey.read(certificate, tls.key()).leaf().getSubjectX500Principal()
                    + " of certificate " + certificate;
        } catch (IOException _) {
            return "the user of certificate " + certificate;
        }
    }
}
