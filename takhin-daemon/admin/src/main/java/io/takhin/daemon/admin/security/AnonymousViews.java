package io.takhin.daemon.admin.security;

import io.takhin.common.admin.security.AnonymousClientList;
import io.takhin.common.admin.security.AnonymousClientList.Listener;
import io.takhin.daemon.port.security.AnonymousClients;
import java.time.temporal.ChronoUnit;

/** Method security.anonymous-clients. */
public final class AnonymousViews {

    private AnonymousViews() {}

    /** What operators see of the clients without a login. */
    public static AnonymousClientList.Reply reply(AnonymousClients clients) {
        return new AnonymousClientList.Reply(clients.recent().stream()
                .map(client -> new AnonymousClientList.Client(
                        client.kafka() ? Listener.KAFKA : Listener.ADMIN,
                        client.address(),
                        client.name(),
                        client.lastSeen().truncatedTo(ChronoUnit.SECONDS).toString()))
                .toList());
    }
}
