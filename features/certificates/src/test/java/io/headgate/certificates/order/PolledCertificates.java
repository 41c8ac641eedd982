package io.headgate.certificates.order;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.certificates.Issuers;
import io.headgate.certificates.model.Challenge;
import io.headgate.certificates.model.IssuedCertificate;
import io.headgate.configuration.model.IssuerConfig;
import io.headgate.fleet.secrets.Secret;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A node's certificate for one name from the real local CA, for simulations. It works only inside {@link #poll}. */
public final class PolledCertificates implements CertificateSink {
    private final MemoryStorage storage;
    private final CertificateManager manager;
    private final Queue<Runnable> calls = new ArrayDeque<>();
    private @Nullable IssuedCertificate served;

    public PolledCertificates(MemoryStorage storage, InstantSource clock, Duration lifetime) {
        this.storage = storage;
        manager = new CertificateManager(
                storage, this, new EventLog(clock), new TaskSupervisor(), clock, new Random(0), calls::add);
        manager.pause();
        try {
            manager.load();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var local = new IssuerConfig.Local("local", IssuerConfig.KeyType.DEFAULT, lifetime);
        manager.configure(
                List.of(new ManagedName("shop.example", Issuers.of(local, OutboundProxySource.NONE, clock), List.of())),
                _ -> Optional.empty());
    }

    /** Does the work that is due. Each request to the CA takes until the next poll. */
    public void poll(boolean reachesStore, boolean mayOrder) {
        storage.setReachable(reachesStore);
        if (mayOrder) {
            manager.resume();
        }
        for (int waiting = calls.size(); waiting > 0; waiting--) {
            calls.remove().run();
        }
        var _ = manager.runDue();
    }

    public Optional<IssuedCertificate> served() {
        return Optional.ofNullable(served);
    }

    @Override
    public void serve(String name, IssuedCertificate certificate, Secret key) {
        served = certificate;
    }

    @Override
    public void withdraw(String name) {
        served = null;
    }

    @Override
    public void answer(Challenge challenge) {}

    @Override
    public void forget(Challenge challenge) {}

    @Override
    public void failed(String name) {}
}
