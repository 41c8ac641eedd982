package io.headgate.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.Serial;

/**
 * Signals that a call on an {@link EtcdConnection} had no effect because the login failed or the user lacks a
 * permission. The status has the server's code, and a description for operators that names the user.
 */
public final class EtcdAccessDenied extends StatusRuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    EtcdAccessDenied(Status.Code code, String description) {
        super(code.toStatus().withDescription(description));
    }

    /** Returns whether the server canceled this watch for a reason that a new login or a permission could fix. */
    public static boolean isCancelReasonOf(EtcdProto.WatchResponse response) {
        return AuthRejection.of(response.getCancelReason()) != null;
    }
}
