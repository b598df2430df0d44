package io.takhin.cli.probe;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.client.ConsumeStream;
import io.takhin.common.admin.client.ProduceStream;
import io.takhin.common.admin.client.WatchStream;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.admin.stream.WatchRequest;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.Duration;

/**
 * The client of one node. If the node is unreachable or requires a login, another node forwards the requests. So
 * commands can query the whole cluster through the UNIX socket of one node.
 */
final class NodeClient implements AdminClient {

    private final String id;
    private final AdminClient direct;
    private final AdminClient other;
    private volatile boolean forwards;

    /**
     * Creates a client of the node with this id.
     *
     * @param direct connects to the node
     * @param other a client of another node, which is not closed
     * @param forwards whether the node's address is known to be unreachable
     */
    NodeClient(String id, AdminClient direct, AdminClient other, boolean forwards) {
        this.id = id;
        this.direct = direct;
        this.other = other;
        this.forwards = forwards;
    }

    @Override
    public <Q extends Record, R extends Record> R call(AdminMethod<Q, R> method, Q request, Duration timeout) {
        if (forwards || method.kind() != AdminMethod.Kind.READ) {
            return forwards ? forwarded(method, request, timeout) : direct.call(method, request, timeout);
        }
        try {
            return direct.call(method, request, timeout);
        } catch (TakhinException e) {
            if (!isInaccessible(e.error().code())) {
                throw e;
            }
            var reply = forwarded(method, request, timeout);
            forwards = true;
            return reply;
        }
    }

    private <Q extends Record, R extends Record> R forwarded(AdminMethod<Q, R> method, Q request, Duration timeout) {
        return other.call(method.at(id), request, timeout);
    }

    private static boolean isInaccessible(ErrorCode code) {
        return code == ErrorCode.UNREACHABLE
                || code == ErrorCode.UNAUTHENTICATED
                || code == ErrorCode.UNAUTHORIZED
                || code == ErrorCode.REFUSED;
    }

    @Override
    public ProduceStream produce(ProduceOpen open, ProduceStream.Listener listener, Duration timeout) {
        return direct.produce(open, listener, timeout);
    }

    @Override
    public ConsumeStream consume(ConsumeRequest request, Duration timeout) {
        return direct.consume(request, timeout);
    }

    @Override
    public WatchStream watch(WatchRequest request, Duration timeout) {
        return direct.watch(request, timeout);
    }

    @Override
    public void close() {
        direct.close();
    }
}
