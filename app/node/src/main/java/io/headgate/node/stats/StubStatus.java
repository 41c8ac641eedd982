package io.headgate.node.stats;

import io.headgate.node.status.TrafficStatus;
import io.headgate.proxy.stats.ConnectionActivity;
import io.headgate.telemetry.RowCells;

/** Renders the text of nginx's {@code stub_status}. Its readers rely on every space, also those that end a line. */
final class StubStatus {
    private StubStatus() {}

    static String render(TrafficStatus status, ConnectionActivity activity) {
        long open = 0;
        long handled = 0;
        long refused = 0;
        long requests = 0;
        for (RowCells listener : status.listeners()) {
            if (!listener.text("protocol").equals("udp")) {
                open += listener.count("open");
                handled += listener.count("accepted");
                refused += listener.count("refused");
                requests += listener.count("requests");
            }
        }
        return "Active connections: " + open + " \n"
                + "server accepts handled requests\n"
                + " " + (handled + refused) + " " + handled + " " + requests + " \n"
                + "Reading: " + activity.reading + " Writing: " + activity.writing + " Waiting: " + activity.waiting
                + " \n";
    }
}
