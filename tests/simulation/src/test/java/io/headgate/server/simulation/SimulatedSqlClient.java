package io.headgate.server.simulation;

import io.headgate.history.Access;
import io.headgate.replica.ClusterMessage;
import io.headgate.replica.HistoryTransaction;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.Timer;
import java.time.Duration;
import java.util.List;

/** A simulated client that runs SQL transactions, and stays with one node until that node fails a request. */
final class SimulatedSqlClient implements Client<ClusterMessage, SqlRequest> {
    /** Short, so that a client continues at another node while the locks of its dead one still exist. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(4).toNanos();

    private final ClientEnvironment<ClusterMessage, List<Access>> environment;
    private int node;
    private int operations;
    private long awaited;
    private Timer patience = () -> {};

    SimulatedSqlClient(ClientEnvironment<ClusterMessage, List<Access>> environment) {
        this.environment = environment;
        node = environment.self() % environment.nodes();
    }

    @Override
    public void invoke(SqlRequest request) {
        long value = HistoryTransaction.value(environment.self(), operations++);
        long id = operations;
        awaited = id;
        environment.send(node, new ClusterMessage.Beside(new SqlMessage.Run(id, request, value)));
        patience = environment.after(
                PATIENCE_NANOS, "patience", () -> end(id, new SqlMessage.Ending.Unknown("no answer")));
    }

    @Override
    public void receive(int from, ClusterMessage message) {
        if (message instanceof ClusterMessage.Beside(SqlMessage.Ran(var id, var ending))) {
            end(id, ending);
        }
    }

    private void end(long id, SqlMessage.Ending ending) {
        if (id != awaited) {
            return;
        }
        awaited = 0;
        patience.cancel();
        switch (ending) {
            case SqlMessage.Ending.Committed(var accesses) -> environment.returned(accesses);
            case SqlMessage.Ending.Refused(var why) -> {
                goOn();
                environment.failed(why);
            }
            case SqlMessage.Ending.Unknown(var why) -> {
                goOn();
                environment.unknown(why);
            }
        }
    }

    private void goOn() {
        node = (node + 1) % environment.nodes();
    }
}
