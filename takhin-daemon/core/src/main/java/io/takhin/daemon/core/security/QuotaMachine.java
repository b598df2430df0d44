package io.takhin.daemon.core.security;

import static io.takhin.daemon.core.Rejection.Reason.INVALID_REQUEST;

import io.takhin.common.config.Limit;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.security.SecurityChange.AlterQuota;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Decides changes of quotas. Pure. */
final class QuotaMachine {

    /** Maximum number of quotas. */
    @Limit(of = "Quotas", value = "refused")
    static final int QUOTAS_MAX = 10_000;

    private static final Set<String> RATES = Set.of("producer_byte_rate", "consumer_byte_rate");
    private static final Set<String> OF_CLIENTS =
            Set.of("producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate");
    private static final Set<String> OF_ADDRESSES = Set.of("connection_creation_rate");

    private QuotaMachine() {}

    /** Sets and removes limits. A quota without limits is deleted. */
    static Outcome<SecurityState> alter(SecurityState state, AlterQuota alter) {
        var problem = problem(alter);
        if (problem.isPresent()) {
            return Outcome.reject(INVALID_REQUEST, problem.get());
        }
        var quota = new ClientQuota(alter.user(), alter.clientId(), alter.address(), new TreeMap<>());
        var others = new ArrayList<ClientQuota>();
        var limits = new TreeMap<String, Double>();
        for (var known : state.quotas()) {
            if (known.isForSame(quota)) {
                limits.putAll(known.limits());
            } else {
                others.add(known);
            }
        }
        limits.putAll(alter.set());
        alter.remove().forEach(limits::remove);
        if (!limits.isEmpty()) {
            others.add(quota.with(limits));
        }
        return others.size() <= QUOTAS_MAX
                ? Outcome.done(state.withQuotas(others))
                : Outcome.reject(INVALID_REQUEST, "a cluster has at most " + QUOTAS_MAX + " quotas");
    }

    private static Optional<String> problem(AlterQuota alter) {
        boolean ofClient = alter.user() != null || alter.clientId() != null;
        if (ofClient == (alter.address() != null)) {
            return Optional.of("a quota is for a user, a client id, both, or an address");
        }
        if (Stream.of(alter.user(), alter.clientId(), alter.address())
                .anyMatch(name -> name != null && name.length() > SecurityState.NAME_CHARS_MAX)) {
            return Optional.of("a name has at most " + SecurityState.NAME_CHARS_MAX + " characters");
        }
        var names = ofClient ? OF_CLIENTS : OF_ADDRESSES;
        var all = new TreeSet<>(alter.set().keySet());
        all.addAll(alter.remove());
        return all.stream()
                .filter(name -> !names.contains(name))
                .findFirst()
                .map(name -> "invalid quota \"" + name + "\": expected " + String.join(", ", new TreeSet<>(names)))
                .or(() -> alter.set().entrySet().stream()
                        .filter(limit -> !isValid(limit.getKey(), limit.getValue()))
                        .findFirst()
                        .map(limit -> "invalid value " + limit.getValue() + " of " + limit.getKey()
                                + ": expected a positive number"
                                + (isWhole(limit.getKey()) ? " without a fraction" : "")));
    }

    private static boolean isValid(String name, double value) {
        return value > 0 && Double.isFinite(value) && (!isWhole(name) || value == Math.rint(value));
    }

    private static boolean isWhole(String name) {
        return RATES.contains(name) || OF_ADDRESSES.contains(name);
    }
}
