package io.takhin.daemon.backup;

import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.StoredObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Puts seeded faults in front of a store. Its listings are never sorted. Used by one thread. */
final class FaultyStore implements ObjectStore {

    final ObjectStore store;

    /** The keys that the store has. */
    final NavigableSet<String> keys = new TreeSet<>();

    /** The keys for which the store returns an error instead of the object. */
    final Set<String> unreadable = new HashSet<>();

    /** The same for keys whose error ends when they are stored again. */
    final Set<String> decayed = new HashSet<>();

    /** The probability that a request fails, before or after it has taken effect. */
    double failures;

    /** Whether listings lack the most recent objects. */
    boolean staleListings;

    /** Runs before each request, which thereby takes time. */
    Runnable delay = () -> {};

    int puts;

    private final Random random;
    private final ArrayDeque<String> recent = new ArrayDeque<>();

    FaultyStore(ObjectStore store, Random random) {
        this.store = store;
        this.random = random;
    }

    private void mayFail() throws IOException {
        if (failures > 0 && random.nextDouble() < failures) {
            throw new IOException("the store refuses");
        }
    }

    private void begin() throws IOException {
        delay.run();
        mayFail();
    }

    /** The keys that contain a text. */
    List<String> keys(String part) {
        return keys.stream().filter(key -> key.contains(part)).toList();
    }

    /** Loses objects. */
    void lose(List<String> lost) throws IOException {
        store.delete(lost);
        lost.forEach(keys::remove);
    }

    /** Truncates an object. */
    void truncate(String key) throws IOException {
        var bytes = store.get(key);
        store.put(key, List.of(ByteBuffer.wrap(bytes, 0, random.nextInt(Math.max(1, bytes.length)))));
    }

    /** Changes a bit of an object. */
    void flip(String key) throws IOException {
        var bytes = store.get(key);
        if (bytes.length > 0) {
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            store.put(key, List.of(ByteBuffer.wrap(bytes)));
        }
    }

    @Override
    public void put(String key, List<ByteBuffer> content) throws IOException {
        begin();
        puts++;
        store.put(key, content);
        keys.add(key);
        decayed.remove(key);
        recent.addFirst(key);
        if (recent.size() > 12) {
            recent.removeLast();
        }
        mayFail();
    }

    @Override
    public byte[] get(String key) throws IOException {
        begin();
        if (unreadable.contains(key) || decayed.contains(key)) {
            throw new IOException("internal error");
        }
        return store.get(key);
    }

    @Override
    public void list(String prefix, Consumer<StoredObject> each) throws IOException {
        begin();
        var listed = new ArrayList<StoredObject>();
        store.list(prefix, listed::add);
        listed.removeIf(object -> staleListings && recent.contains(object.key()));
        listed.sort(Comparator.comparing(StoredObject::key));
        Collections.shuffle(listed, random);
        listed.forEach(each);
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        begin();
        var names = new ArrayList<>(new TreeSet<>(store.directories(prefix)));
        Collections.shuffle(names, random);
        return names;
    }

    @Override
    public void delete(List<String> deleted) throws IOException {
        for (var key : deleted) {
            begin();
            lose(List.of(key));
        }
    }

    @Override
    public void close() {}
}
