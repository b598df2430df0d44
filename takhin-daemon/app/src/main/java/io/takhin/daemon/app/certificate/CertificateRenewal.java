package io.takhin.daemon.app.certificate;

import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.security.SecurityChange;
import io.takhin.daemon.core.security.SecurityChange.InstallCa;
import io.takhin.daemon.core.security.SecurityChange.RequireNodeTls;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.retry.Retry;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the node's certificate valid, and installs the certificate authority of a new cluster. Runs on one thread,
 * every few seconds and after changes.
 */
public final class CertificateRenewal implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewal.class);

    private final NodeCertificates certificates;
    private final int nodeId;
    private final @Nullable ClusterKey key;
    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("takhin-certificates").factory());
    private volatile @Nullable Metadata backend;
    private final Retry retry = new Retry("renew the node's certificate");
    private boolean invalid;

    /** {@code key} is the key of a new cluster, null for an existing cluster. */
    public CertificateRenewal(NodeCertificates certificates, int nodeId, @Nullable ClusterKey key) {
        this.certificates = certificates;
        this.nodeId = nodeId;
        this.key = key;
    }

    /** Starts to renew the certificate. Until the backend is open, the CA in the cluster's key signs it. */
    public void start() {
        var _ = executor.scheduleWithFixedDelay(
                this::run, 0, certificates.checkInterval().toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Uses the CA in the metadata from now on. Thread-safe. */
    public void follow(Metadata opened) {
        backend = opened;
        wakeUp();
    }

    /** Triggers a run. Thread-safe. */
    public void wakeUp() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("the node is stopping");
        }
    }

    /**
     * Replaces a certificate without the node's host names, such as that from a join, before clients see it. Blocks.
     */
    public void addHostNames(MetadataImage image) {
        var ca = image.security().ca();
        if (ca != null) {
            retry.run(() -> certificates.renew(ca, ClusterCa.nameOf(ca, nodeId)));
        }
    }

    void run() {
        retry.run(this::renew);
        // TLS uses the machine's clock. Without this warning, the node would only report that it has no leader.
        var validity = certificates.validityExcluding(Instant.now());
        if (validity.isPresent() && !invalid) {
            LOG.atWarn()
                    .addKeyValue("validity", validity.get())
                    .log("the node's certificate is not valid now, so connections with TLS fail; check the clock");
        }
        invalid = validity.isPresent();
    }

    private void renew() throws IOException {
        certificates.reload();
        var opened = backend;
        var security = opened == null ? SecurityState.NONE : opened.metadata().security();
        var ca = security.ca();
        if (opened != null && ca != null) {
            certificates.renew(ca, ClusterCa.nameOf(ca, nodeId));
            if (security.nodeTls()) {
                certificates.require();
            } else if (key != null) {
                propose(opened, new RequireNodeTls());
            }
        } else if (key != null) {
            // The certificate can expire before all initial voters are running.
            certificates.renew(key.ca(), ClusterCa.nameOf(key.ca(), nodeId));
            if (opened != null) {
                propose(opened, new InstallCa(key.ca()));
            }
        }
    }

    /** A failed proposal is repeated by the next run. */
    private static void propose(Metadata backend, SecurityChange change) {
        var _ = backend.changeSecurity(change, ChangeOptions.DEFAULT);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
