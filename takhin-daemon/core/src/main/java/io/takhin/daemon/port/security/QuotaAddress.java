package io.takhin.daemon.port.security;

import io.takhin.daemon.core.security.ClientQuota;
import java.net.InetAddress;

/** The IP address of a quota. */
public final class QuotaAddress {

    private QuotaAddress() {}

    /**
     * The text of an IP address as quotas contain it; {@link ClientQuota#OTHERS} stays as it is.
     *
     * @throws IllegalArgumentException if it is not an IP address
     */
    public static String of(String text) {
        return text.equals(ClientQuota.OTHERS)
                ? text
                : InetAddress.ofLiteral(text).getHostAddress();
    }

    /** Whether a text is a spelling of the address of a quota. */
    public static boolean names(String text, ClientQuota quota) {
        try {
            return quota.address() != null && of(text).equals(quota.address());
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
