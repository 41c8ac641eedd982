package io.headgate.proxy.testing;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Captures the ClientHello messages of the JDK's TLS client. */
public final class ClientHellos {
    private ClientHellos() {}

    public static byte[] naming(String host) throws IOException {
        return hello(List.of(host));
    }

    public static byte[] nameless() throws IOException {
        return hello(List.of());
    }

    private static byte[] hello(List<String> hosts) throws IOException {
        SSLEngine engine;
        try {
            engine = SSLContext.getDefault().createSSLEngine();
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
        engine.setUseClientMode(true);
        var parameters = engine.getSSLParameters();
        parameters.setServerNames(hosts.stream()
                .map(SNIHostName::new)
                .map(name -> (javax.net.ssl.SNIServerName) name)
                .toList());
        engine.setSSLParameters(parameters);
        ByteBuffer sent = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), sent);
        return Arrays.copyOf(sent.array(), sent.position());
    }
}
