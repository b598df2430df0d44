package io.takhin.daemon.registry.core;

import io.takhin.common.schema.Compatibility;
import io.takhin.common.schema.SchemaId;
import io.takhin.daemon.registry.core.RegistryException.Code;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The state of the registry after some records of {@code _schemas}. Immutable. {@link #with} parses no schema and
 * accepts every change, so no record can keep a node from reading the topic.
 */
public final class RegistryImage {

    /** The subject under which the settings of the whole registry are kept. */
    public static final String GLOBAL = "";

    /** The state without any record. */
    public static final RegistryImage EMPTY = new RegistryImage();

    private static final int ENTRY_BYTES = 200;

    // Only a new copy is changed, before it is returned. Other threads get it through a volatile field.
    private TreePMap<String, TreePMap<Integer, Version>> subjects = TreePMap.empty();
    private PMap<Integer, TreePSet<VersionId>> uses = HashTreePMap.empty();
    private PMap<Source, Integer> ids = HashTreePMap.empty();
    private PMap<String, Integer> guids = HashTreePMap.empty();
    private PMap<VersionId, TreePSet<VersionId>> referrers = HashTreePMap.empty();
    private PMap<String, Config> configs = HashTreePMap.empty();
    private PMap<String, Mode> modes = HashTreePMap.empty();
    private PMap<Integer, String> retired = HashTreePMap.empty();
    private @Nullable String history;
    private int maxId;
    private long versionBytes;

    private RegistryImage() {}

    private RegistryImage(RegistryImage other) {
        subjects = other.subjects;
        uses = other.uses;
        ids = other.ids;
        guids = other.guids;
        referrers = other.referrers;
        configs = other.configs;
        modes = other.modes;
        retired = other.retired;
        history = other.history;
        maxId = other.maxId;
        versionBytes = other.versionBytes;
    }

    /** Returns the state after further records. */
    public RegistryImage with(List<Change> changes) {
        var next = new RegistryImage(this);
        changes.forEach(next::apply);
        return next;
    }

    private void apply(Change change) {
        switch (change) {
            case Change.PutVersion(var version) -> put(version);
            case Change.RemoveVersion(var key) -> remove(key);
            case Change.DeleteSubject(var last) ->
                versions(last.subject(), false).stream()
                        .filter(version -> version.key().number() <= last.number())
                        .forEach(version -> put(version.softDeleted()));
            case Change.ClearSubject(var subject) ->
                (subject.equals(GLOBAL) ? subjects.keySet().stream() : Stream.of(subject))
                        .flatMap(name -> versions(name, true).stream())
                        .filter(Version::deleted)
                        .toList()
                        .forEach(version -> remove(version.key()));
            case Change.SetConfig(var subject, var config) ->
                configs = config == null ? configs.minus(subject) : configs.plus(subject, config);
            case Change.SetMode(var subject, var mode) ->
                modes = mode == null ? modes.minus(subject) : modes.plus(subject, mode);
            case Change.Retire(var id, var fingerprint) -> {
                retired = retired.plus(id, fingerprint);
                maxId = Math.max(maxId, id);
            }
            case Change.SetHistory(var name) -> history = name;
        }
    }

    private void put(Version version) {
        var key = version.key();
        remove(key);
        subjects = subjects.plus(
                key.subject(),
                subjects.getOrDefault(key.subject(), TreePMap.empty()).plus(key.number(), version));
        uses = added(uses, version.id(), key);
        if (!ids.containsKey(version.source())) {
            ids = ids.plus(version.source(), version.id());
        }
        if (!guids.containsKey(version.guid())) {
            guids = guids.plus(version.guid(), version.id());
        }
        version.source().references().forEach(reference -> referrers = added(referrers, reference.target(), key));
        maxId = Math.max(maxId, version.id());
        versionBytes += version.source().heapBytes();
    }

    private void remove(VersionId key) {
        var version = find(key).orElse(null);
        if (version == null) {
            return;
        }
        var rest = subjects.getOrDefault(key.subject(), TreePMap.empty()).minus(key.number());
        subjects = rest.isEmpty() ? subjects.minus(key.subject()) : subjects.plus(key.subject(), rest);
        uses = removed(uses, version.id(), key);
        if (!uses.containsKey(version.id())) {
            ids = Integer.valueOf(version.id()).equals(ids.get(version.source())) ? ids.minus(version.source()) : ids;
            guids = Integer.valueOf(version.id()).equals(guids.get(version.guid()))
                    ? guids.minus(version.guid())
                    : guids;
        }
        version.source().references().forEach(reference -> referrers = removed(referrers, reference.target(), key));
        versionBytes -= version.source().heapBytes();
    }

    private static <K> PMap<K, TreePSet<VersionId>> added(PMap<K, TreePSet<VersionId>> map, K key, VersionId value) {
        return map.plus(key, map.getOrDefault(key, TreePSet.empty()).plus(value));
    }

    private static <K> PMap<K, TreePSet<VersionId>> removed(PMap<K, TreePSet<VersionId>> map, K key, VersionId value) {
        var rest = map.getOrDefault(key, TreePSet.empty()).minus(value);
        return rest.isEmpty() ? map.minus(key) : map.plus(key, rest);
    }

    /** The names of all subjects in order, including those whose versions are all soft-deleted. */
    public Set<String> subjects() {
        return subjects.keySet();
    }

    /** The versions of a subject in ascending order, with or without the soft-deleted ones. */
    public List<Version> versions(String subject, boolean deleted) {
        return subjects.getOrDefault(subject, TreePMap.empty()).values().stream()
                .filter(version -> deleted || !version.deleted())
                .toList();
    }

    /** Like {@link #versions}, but throws SUBJECT_NOT_FOUND instead of returning none. */
    public List<Version> existing(String subject, boolean deleted) {
        var versions = versions(subject, deleted);
        if (versions.isEmpty()) {
            throw Code.SUBJECT_NOT_FOUND.because("Subject '" + subject + "' not found.");
        }
        return versions;
    }

    /** A version by its number or {@link VersionId#LATEST}; throws SUBJECT_NOT_FOUND or VERSION_NOT_FOUND. */
    public Version existing(VersionId key, boolean deleted) {
        var found = find(key).filter(version -> deleted || !version.deleted());
        if (found.isPresent()) {
            return found.get();
        }
        var versions = existing(key.subject(), deleted);
        if (key.number() != VersionId.LATEST) {
            throw Code.VERSION_NOT_FOUND.because("Version " + key.number() + " not found.");
        }
        return versions.getLast();
    }

    Optional<Version> find(VersionId key) {
        return Optional.ofNullable(subjects.get(key.subject())).map(versions -> versions.get(key.number()));
    }

    /** The versions with an id, including the soft-deleted ones. */
    public Stream<Version> uses(int id) {
        return uses.getOrDefault(id, TreePSet.empty()).stream().flatMap(key -> find(key).stream());
    }

    /** The versions that refer to a version, including the soft-deleted ones. */
    public Stream<Version> referrers(VersionId target) {
        return referrers.getOrDefault(target, TreePSet.empty()).stream().flatMap(key -> find(key).stream());
    }

    Optional<Version> withSource(Source source) {
        return Optional.ofNullable(ids.get(source)).flatMap(id -> uses(id).findFirst());
    }

    /** The id of the schema with a GUID. */
    public Optional<Integer> idOf(String guid) {
        return Optional.ofNullable(guids.get(guid));
    }

    /** The id of the schema that a record names; empty if there is no such schema. */
    public Optional<Integer> idOf(SchemaId id) {
        return id.guid() == null
                ? Optional.of(id.number()).filter(uses::containsKey)
                : idOf(id.guid().toString());
    }

    /** The version of a subject with an id, preferably one that is not soft-deleted. */
    public Optional<Version> use(int id, String subject) {
        Version found = null;
        var keys = uses.getOrDefault(id, TreePSet.empty());
        for (var key = keys.higher(new VersionId(subject, 0));
                key != null && key.subject().equals(subject) && (found == null || found.deleted());
                key = keys.higher(key)) {
            found = find(key).orElse(null);
        }
        return Optional.ofNullable(found);
    }

    /** The compatibility level that applies to a subject. */
    public Compatibility level(String subject) {
        return Objects.requireNonNull(config(subject).level());
    }

    /** The settings that a subject has itself. */
    public Optional<Config> ownConfig(String subject) {
        return Optional.ofNullable(configs.get(subject));
    }

    /** The settings that apply to a subject. They always have a level. */
    public Config config(String subject) {
        return configs.getOrDefault(subject, Config.EMPTY)
                .orElse(configs.getOrDefault(GLOBAL, Config.EMPTY))
                .orElse(Config.DEFAULT);
    }

    /** The mode that a subject has itself. */
    public Optional<Mode> ownMode(String subject) {
        return Optional.ofNullable(modes.get(subject));
    }

    /** The mode that applies to a subject. */
    public Mode mode(String subject) {
        var global = modes.getOrDefault(GLOBAL, Mode.READWRITE);
        return global == Mode.READONLY_OVERRIDE ? global : modes.getOrDefault(subject, global);
    }

    /** Throws NOT_PERMITTED if the subject's mode is read-only. */
    void requireWritable(String subject) {
        var mode = mode(subject);
        if (mode == Mode.READONLY || mode == Mode.READONLY_OVERRIDE) {
            throw Code.NOT_PERMITTED.because((subject.equals(GLOBAL) ? "The registry" : "Subject '" + subject + "'")
                    + " is in read-only mode; set the mode READWRITE first.");
        }
    }

    Optional<String> retired(int id) {
        return Optional.ofNullable(retired.get(id));
    }

    Optional<String> history() {
        return Optional.ofNullable(history);
    }

    /** The highest id that was ever used; 0 if none was. */
    public int maxId() {
        return maxId;
    }

    /** An estimate of the heap that the image needs, in bytes. */
    public long heapBytes() {
        return versionBytes + (long) ENTRY_BYTES * (configs.size() + modes.size() + retired.size());
    }
}
