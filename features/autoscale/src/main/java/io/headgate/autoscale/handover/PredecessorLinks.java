package io.headgate.autoscale.handover;

import io.headgate.autoscale.activation.QueueLoad;
import io.headgate.autoscale.actuator.CommandLedger;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The side of a node's newest process: offers its endpoints to all replaced processes that still drain, and collects
 * their reports. Guarded by this object's lock.
 */
public final class PredecessorLinks {
    private static final DrainReport NO_REPORT = new DrainReport(Set.of(), Map.of(), Set.of(), Map.of());

    private final HandoverDirectory directory;
    private final Owner owner;

    /** The latest report of each process that has not been seen to exit. */
    private final Map<Long, DrainReport> reports = new TreeMap<>();

    private final Map<Long, PoolOffer> offers = new HashMap<>();

    /** The loads of the processes that have exited. Only their times of the last request remain. */
    private final Map<String, QueueLoad> pastLoads = new HashMap<>();

    /** The newest process. */
    public interface Owner {
        /** Returns the endpoints that it serves for those of these pools that it has. */
        PoolOffer offer(Set<String> pools);

        /** Receives the total load of the replaced processes, by activation queue. */
        void addLoads(Map<String, QueueLoad> loads);

        /** Receives the scaling commands of a replaced process when they change, by target. */
        void inherit(Map<String, CommandLedger.Entry> commands, boolean hasExited);
    }

    /** @param processes the result of {@link HandoverDirectory#reporters} */
    public PredecessorLinks(HandoverDirectory directory, List<Long> processes, Owner owner) {
        this.directory = directory;
        this.owner = owner;
        processes.forEach(process -> reports.put(process, NO_REPORT));
    }

    /** Reads the reports and updates the offers. Returns whether a replaced process is left. */
    public synchronized boolean poll() throws IOException {
        for (long process : List.copyOf(reports.keySet())) {
            if (directory.isDraining(process)) {
                exchange(process);
            } else {
                forget(process);
            }
        }
        Map<String, QueueLoad> total = new HashMap<>(pastLoads);
        for (DrainReport report : reports.values()) {
            report.loads().forEach((queue, load) -> total.merge(queue, load, QueueLoad::plus));
        }
        owner.addLoads(total);
        return !reports.isEmpty();
    }

    private void exchange(long process) throws IOException {
        DrainReport report = read(process);
        PoolOffer offer = owner.offer(report.pools());
        if (!offer.equals(offers.get(process))) {
            directory.writeOffer(process, offer);
            report = read(process);
            offers.put(process, offer);
        }
        DrainReport before = reports.put(process, report);
        if (before == null || !before.commands().equals(report.commands())) {
            owner.inherit(report.commands(), /* hasExited= */ false);
        }
    }

    private void forget(long process) throws IOException {
        DrainReport last = read(process);
        last.loads().forEach((queue, load) -> pastLoads.merge(queue, load.ended(), QueueLoad::plus));
        owner.inherit(last.commands(), /* hasExited= */ true);
        reports.remove(process);
        offers.remove(process);
        directory.delete(process);
    }

    private DrainReport read(long process) throws IOException {
        DrainReport report = directory.readReport(process);
        return report == null ? NO_REPORT : report;
    }

    /** Returns whether a replaced process may use an endpoint. Ask after this process has stopped serving it. */
    public synchronized boolean uses(String endpointId) {
        String address = DrainReport.address(endpointId);
        return offers.values().stream().anyMatch(offer -> offer.addresses().contains(address))
                || reports.values().stream()
                        .anyMatch(report -> report.addresses().contains(address));
    }

    /** Returns whether a replaced process has requests for scaled pools. */
    public synchronized boolean haveRequests() {
        return reports.values().stream()
                .flatMap(report -> report.loads().values().stream())
                .anyMatch(load -> load.inProgress() > 0);
    }

    /** Leaves the replaced processes to the next process of the node. */
    public synchronized void letGo() {
        reports.clear();
        offers.clear();
        owner.addLoads(Map.of());
    }

    /** Ends the waiting of the replaced processes' requests, because the node stops. */
    public synchronized void withdraw() throws IOException {
        List<Long> processes = List.copyOf(reports.keySet());
        letGo();
        for (long process : processes) {
            directory.writeOffer(process, PoolOffer.NONE);
        }
    }
}
