package org.apache.ratis.server.impl;

import java.io.IOException;
import org.apache.ratis.server.RaftServer;

/** Makes a leader step down as Ratis does after it has lost its majority. */
public final class SteppingDown {

    private SteppingDown() {}

    /** Returns whether Ratis would have to wait for other threads while it holds the server's monitor. */
    public static boolean waitsUnderTheMonitor(RaftServer.Division leader) throws IOException {
        var server = (RaftServerImpl) leader;
        synchronized (server) {
            return !server.changeToFollowerAndPersistMetadata(server.getState().getCurrentTerm(), false, "a test")
                    .isDone();
        }
    }
}
