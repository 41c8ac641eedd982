package io.headgate.member;

import io.headgate.base.ErrorText;
import io.headgate.configuration.read.BoundAddresses;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;

/** A member cannot listen on its client or peer address. */
public final class MemberBindException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isPeer;

    MemberBindException(boolean isPeer, InetSocketAddress address, BindException cause) {
        super(BoundAddresses.shown(address) + ": " + ErrorText.of(cause), cause);
        this.isPeer = isPeer;
    }

    /** Returns this failure with the key or flag that sets the address. */
    public IOException naming(String clientSetting, String peerSetting) {
        return new IOException((isPeer ? peerSetting : clientSetting) + ": " + getMessage(), this);
    }
}
