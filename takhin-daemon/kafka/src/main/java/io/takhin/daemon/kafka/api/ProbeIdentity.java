package io.takhin.daemon.kafka.api;

import java.util.UUID;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Identifies the connections of this process's client probe. Their requests are exempt from quotas and ACLs and are not
 * listed as anonymous clients. The secret is sent to whatever answers at an advertised address, so it permits nothing
 * but requests for the addresses of nodes.
 */
public final class ProbeIdentity {

    /** The probe's client id, and its bearer token on listeners with SASL. Random for each process. */
    public static final String SECRET = "takhin-probe-" + UUID.randomUUID();

    /** The user that the token logs in as. Names of real users contain no colon. */
    public static final String USER = "takhin:probe";

    private ProbeIdentity() {}

    /** Whether a request has the probe's client id or was sent with its login. */
    public static boolean sent(RequestContext context) {
        return SECRET.equals(context.clientId()) || USER.equals(context.principal.getName());
    }

    /** Whether the probe may send a request. */
    public static boolean permits(AbstractRequest request) {
        return request instanceof ApiVersionsRequest
                || request instanceof FindCoordinatorRequest
                || (request instanceof MetadataRequest metadata
                        && !metadata.isAllTopics()
                        && metadata.data().topics().isEmpty());
    }
}
