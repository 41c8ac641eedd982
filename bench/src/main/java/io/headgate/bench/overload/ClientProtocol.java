package io.headgate.bench.overload;

import java.util.Locale;

/** The protocols of clients, with their shares of the crowd. */
enum ClientProtocol {
    HTTP1(32),
    HTTP2(32),
    HTTP3(32),
    /** HTTP/1.1 without TLS. */
    PLAIN(1),
    /** HTTP/1.1 to the backend, through the layer 4 listener. */
    TCP(3);

    final int percent;

    ClientProtocol(int percent) {
        this.percent = percent;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
