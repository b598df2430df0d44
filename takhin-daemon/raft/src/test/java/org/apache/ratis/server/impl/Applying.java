package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;

/** Controls the thread that applies committed entries. */
public final class Applying {

    private Applying() {}

    /** Stops the thread, so that the log can be used without a state machine. */
    public static void stop(RaftServer.Division division) throws InterruptedException {
        ((RaftServerImpl) division).getState().getStateMachineUpdater().stopAndJoin();
    }
}
