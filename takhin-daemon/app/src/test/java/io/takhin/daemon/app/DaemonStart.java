package io.takhin.daemon.app;

import io.takhin.common.config.Configuration;
import io.takhin.common.config.LoadedConfiguration;
import io.takhin.daemon.app.logging.JsonLineEncoder;
import io.takhin.daemon.app.logging.RecentLog;
import java.util.List;

/** The first phase of a daemon's start, for the tests of other packages. */
public final class DaemonStart {

    private DaemonStart() {}

    /** Lets a daemon check and take its data directory, and closes it. */
    public static void attempt(Configuration configuration) {
        Daemon.start(new LoadedConfiguration(configuration, List.of()), "test", new RecentLog(new JsonLineEncoder()))
                .close();
    }
}
