package io.takhin.common.backup;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the manifests of a cluster's backup. The commands and the cluster's own checks and expiry all use it, so they
 * agree on what a restore point is. Thread-safe.
 *
 * @param secrets the available encryption keys
 * @param threads for reading ahead
 */
public record BackupReader(ObjectStore store, Catalog catalog, List<BackupSecret> secrets, Executor threads) {

    private static final long READ_AHEAD_BYTES = 16 << 20;

    /** Receives the manifests of a backup in order. */
    public interface Visitor {

        /** A manifest was read together with its chain. */
        void intact(RestorePoint point) throws IOException;

        /** A manifest can't be used, because it or one before it in its chain is missing or damaged. */
        default void broken(ManifestKey key, DamagedObjectException cause) throws IOException {}
    }

    /** Whether a copy is not encrypted, or its key is available. */
    public boolean canRead(FullCopy copy) {
        return copy.keyId().equals(FullCopy.PLAIN) || secret(copy).isPresent();
    }

    private Optional<BackupSecret> secret(FullCopy copy) {
        return secrets.stream()
                .filter(secret -> secret.id().equals(copy.keyId()))
                .findFirst();
    }

    /**
     * Opens a copy.
     *
     * @throws TakhinException with USAGE if its key is not available
     */
    public BackupStore open(FullCopy copy) {
        if (!canRead(copy)) {
            var given = secrets.stream().map(BackupSecret::id).collect(Collectors.joining(" or "));
            throw TakhinException.of(
                            ErrorCode.USAGE,
                            "the backup is encrypted with key " + copy.keyId()
                                    + (given.isEmpty() ? "" : ", not " + given))
                    .withHint("name the file with that key: --key-file FILE; takhin backup list URL --points shows the"
                            + " key of each restore point");
        }
        return new BackupStore(store, copy, secret(copy));
    }

    /**
     * Reads a manifest with its chain.
     *
     * @throws DamagedObjectException if one of these manifests is missing or damaged
     */
    public RestorePoint read(ManifestKey key) throws IOException {
        var last = new AtomicReference<@Nullable RestorePoint>();
        var chain = new TreeSet<>(ManifestKey.ORDER);
        chain.add(key);
        chain.addAll(catalog.chain(key));
        forEach(List.copyOf(chain), new Visitor() {
            @Override
            public void intact(RestorePoint point) {
                last.set(point);
            }

            @Override
            public void broken(ManifestKey broken, DamagedObjectException cause) throws IOException {
                throw cause;
            }
        });
        return Objects.requireNonNull(last.get(), "the chain has the key");
    }

    /** Reads manifests, which must be in order and have the beginnings of their chains among them. */
    public void forEach(List<ManifestKey> keys, Visitor visitor) throws IOException {
        // A full manifest can be large, and its size is unknown: only a few of them are read ahead.
        ToLongFunction<ManifestKey> size = key -> key.isFull() ? 8 << 20 : 0;
        try (var reads = new ReadAhead<>(
                keys.iterator(), size, key -> open(key.copy()).manifest(key), threads, READ_AHEAD_BYTES)) {
            @Nullable ManifestKey previous = null;
            @Nullable RestorePoint parent = null;
            @Nullable DamagedObjectException broken = null;
            for (var read = reads.next(); read.isPresent(); read = reads.next()) {
                var key = read.get().wanted();
                if (key.isFull()) {
                    parent = null;
                    broken = null;
                } else if (previous == null || !previous.sharesChain(key)) {
                    broken = missing(key, key.base());
                } else if (broken == null && previous.sequence() != key.sequence() - 1) {
                    broken = missing(key, previous.sequence() + 1);
                }
                previous = key;
                if (broken == null) {
                    try {
                        parent = read.get().result().apply(key, parent);
                    } catch (DamagedObjectException e) {
                        broken = e;
                    }
                }
                if (broken != null) {
                    visitor.broken(key, broken);
                } else {
                    visitor.intact(Objects.requireNonNull(parent));
                }
            }
        }
    }

    private static DamagedObjectException missing(ManifestKey inChain, long sequence) {
        return new DamagedObjectException(inChain.prefixOf(sequence) + "*", "a manifest is missing");
    }

    /**
     * The last of these manifests that can be read and passes the test. Chains are read from the newest one backwards.
     */
    public Optional<RestorePoint> newest(List<ManifestKey> keys, Predicate<RestorePoint> test) throws IOException {
        var found = new AtomicReference<@Nullable RestorePoint>();
        for (int end = keys.size(); end > 0 && found.get() == null; ) {
            int begin = end - 1;
            while (begin > 0 && keys.get(begin - 1).sharesChain(keys.get(begin))) {
                begin--;
            }
            forEach(keys.subList(begin, end), point -> {
                if (test.test(point)) {
                    found.set(point);
                }
            });
            end = begin;
        }
        return Optional.ofNullable(found.get());
    }

    /** Finds the objects of some topics that are missing or have another size, from listings. */
    public List<Damage> missing(RestorePoint point, List<TopicDefinition> topics) throws IOException {
        var copy = open(point.key().copy());
        var partitions = topics.stream()
                .flatMap(RestorePoint::partitionsOf)
                .filter(id -> !point.partition(id).objects().isEmpty());
        var damaged = new ArrayList<Damage>();
        try (var reads = new ReadAhead<>(
                partitions.iterator(),
                _ -> 0,
                id -> copy.missing(id, copy.expand(id, point.partition(id))),
                threads,
                READ_AHEAD_BYTES)) {
            for (var read = reads.next(); read.isPresent(); read = reads.next()) {
                damaged.addAll(read.get().result());
            }
        }
        return damaged;
    }
}
