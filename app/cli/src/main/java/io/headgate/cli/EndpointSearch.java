package io.headgate.cli;

import io.grpc.StatusRuntimeException;
import io.headgate.base.ErrorText;
import io.headgate.etcd.EtcdAccessDenied;
import io.headgate.etcd.EtcdConnection;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.member.StoreEndpoint;
import io.headgate.member.StoreText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the store endpoint that a command uses. Confined to one thread; closing it closes all its connections.
 *
 * <p>Each endpoint has a head start on the next, and keeps the whole timeout. A short timeout per endpoint would reject
 * healthy members whenever this machine is slow, which is likely while another member is lost.
 */
final class EndpointSearch implements AutoCloseable {
    private final List<StoreEndpoint> endpoints;
    private final Function<StoreEndpoint, EtcdConnection> connect;
    private final List<EtcdConnection> connections = new ArrayList<>();
    private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();
    private final SortedMap<Integer, String> failures = new TreeMap<>();

    /** An endpoint that responds. */
    record Found(StoreEndpoint endpoint, EtcdConnection connection) {}

    /** @param failure null if the endpoint has responded */
    private record Response(
            int index, boolean hasLeader, @Nullable String failure) {}

    EndpointSearch(List<StoreEndpoint> endpoints, Function<StoreEndpoint, EtcdConnection> connect) {
        this.endpoints = endpoints;
        this.connect = connect;
    }

    /** Returns the first endpoint to respond with a leader, or else the first to respond; empty if none does. */
    Optional<Found> find(Duration headStart, Duration timeout) throws InterruptedException {
        Response leaderless = null;
        for (int pending = 0; pending > 0 || connections.size() < endpoints.size(); ) {
            if (connections.size() < endpoints.size()) {
                query(timeout);
                pending++;
            }
            boolean isLast = connections.size() == endpoints.size();
            Response response = isLast && leaderless == null
                    ? responses.take()
                    : responses.poll(headStart.toNanos(), TimeUnit.NANOSECONDS);
            if (response == null) {
                if (isLast) {
                    break;
                }
                continue;
            }
            pending--;
            if (response.failure != null) {
                failures.put(response.index, endpoints.get(response.index) + ": " + response.failure);
            } else if (response.hasLeader) {
                return Optional.of(found(response));
            } else if (leaderless == null) {
                leaderless = response;
            }
        }
        return Optional.ofNullable(leaderless).map(this::found);
    }

    /** Returns why each endpoint failed, after a search without a result. */
    List<String> failures() {
        return List.copyOf(failures.values());
    }

    private Found found(Response response) {
        return new Found(endpoints.get(response.index), connections.get(response.index));
    }

    private void query(Duration timeout) {
        int index = connections.size();
        EtcdConnection connection = connect.apply(endpoints.get(index));
        connections.add(connection);
        Thread.ofVirtual().name("store-endpoint-search").start(() -> responses.add(status(index, connection, timeout)));
    }

    private static Response status(int index, EtcdConnection connection, Duration timeout) {
        try {
            long leader = connection
                    .call(EtcdMethods.STATUS, StatusRequest.getDefaultInstance(), timeout)
                    .getLeader();
            return new Response(index, leader != 0, /* failure= */ null);
        } catch (EtcdAccessDenied _) {
            // The endpoint responds. If the command's own requests are denied too, they report that.
            return new Response(index, /* hasLeader= */ true, /* failure= */ null);
        } catch (StatusRuntimeException e) {
            return new Response(index, /* hasLeader= */ false, StoreText.reason(e.getStatus()));
        } catch (RuntimeException e) {
            return new Response(index, /* hasLeader= */ false, ErrorText.of(e)); // The search must not wait for ever.
        }
    }

    @Override
    public void close() {
        connections.forEach(EtcdConnection::close);
    }
}
