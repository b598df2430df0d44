package io.takhin.daemon.core.security;

import io.takhin.common.admin.security.Quota;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Limits on what clients can use of each node (KIP-13, KIP-124, KIP-599, KIP-612). A quota is for a user, a client id,
 * a user with a client id, or an address. If several quotas match a client, the most specific one applies.
 *
 * @param user the user's name; empty for users without their own quota; null for any user
 * @param clientId the client id; empty for those without their own quota; null for any
 * @param address the IP address; empty for those without their own quota; null except for quotas of addresses
 * @param limits the limits by Kafka's names, such as {@code producer_byte_rate}
 */
public record ClientQuota(
        @Nullable String user,
        @Nullable String clientId,
        @Nullable String address,
        SortedMap<String, Double> limits) implements Comparable<ClientQuota> {

    /** The name that stands for all users, client ids or addresses without their own quota. */
    public static final String OTHERS = "";

    private static final Pattern ZEROS = Pattern.compile("(?:^|:)0(?::0)+(?::|$)");

    private static final Comparator<ClientQuota> ORDER = Comparator.comparing(
                    ClientQuota::user, Comparator.nullsFirst(Comparator.<String>naturalOrder()))
            .thenComparing(ClientQuota::clientId, Comparator.nullsFirst(Comparator.<String>naturalOrder()))
            .thenComparing(ClientQuota::address, Comparator.nullsFirst(Comparator.<String>naturalOrder()));

    /** Copies the map. */
    public ClientQuota {
        limits = Collections.unmodifiableSortedMap(new TreeMap<>(limits));
    }

    /** Whether another quota is for the same clients. */
    public boolean isForSame(ClientQuota other) {
        return Objects.equals(user, other.user)
                && Objects.equals(clientId, other.clientId)
                && Objects.equals(address, other.address);
    }

    /** A copy with other limits. */
    ClientQuota with(Map<String, Double> newLimits) {
        return new ClientQuota(user, clientId, address, new TreeMap<>(newLimits));
    }

    /** The quota as admin clients and backups see it. */
    public Quota view() {
        return new Quota(shown(user), shown(clientId), shown(shortAddress()), limits);
    }

    /** The address as people write it: an IPv6 address without its longest run of zeros (RFC 5952). */
    public @Nullable String shortAddress() {
        if (address == null) {
            return null;
        }
        return ZEROS.matcher(address)
                .results()
                .reduce((first, next) -> zeros(next) > zeros(first) ? next : first)
                .map(run -> address.substring(0, run.start()) + "::" + address.substring(run.end()))
                .orElse(address);
    }

    private static long zeros(MatchResult run) {
        return run.group().chars().filter(each -> each == '0').count();
    }

    private static @Nullable String shown(@Nullable String name) {
        return OTHERS.equals(name) ? Quota.OTHERS : name;
    }

    /** Orders quotas by user, then client id, then address. */
    @Override
    public int compareTo(ClientQuota other) {
        return ORDER.compare(this, other);
    }
}
