package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class SlowRequestsTest {

    @Test
    void servesClientsInTurn() throws Exception {
        // Given
        var waiting = new ArrayDeque<Runnable>();
        var requests = new SlowRequests(waiting::add, Runnable::run);
        var here = InetAddress.getByName("192.0.2.1");
        var there = InetAddress.getByName("192.0.2.2");
        var greedy = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "greedy");
        var done = new ArrayList<String>();

        // When
        for (int i = 0; i < 3; i++) {
            int number = i;
            requests.of(greedy, i == 0 ? here : there, true).execute(() -> done.add("greedy" + number));
            requests.of(KafkaPrincipal.ANONYMOUS, here, true).execute(() -> done.add("here" + number));
        }
        requests.of(KafkaPrincipal.ANONYMOUS, there, true).execute(() -> done.add("there"));
        requests.of(greedy, here, false).execute(() -> done.add("short"));
        waiting.forEach(Runnable::run);

        // Then
        assertEquals(List.of("short", "greedy0", "here0", "there", "greedy1", "here1", "greedy2", "here2"), done);
    }
}
