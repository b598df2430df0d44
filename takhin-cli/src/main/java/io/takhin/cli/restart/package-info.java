/**
 * {@code cluster restart}. {@link io.takhin.cli.restart.RestartPlanner} and {@link io.takhin.cli.restart.Observation}
 * decide, {@link io.takhin.cli.restart.RollingRestart} takes the steps, and a {@link io.takhin.cli.restart.Journal}
 * lets another run continue.
 */
@NullMarked
package io.takhin.cli.restart;

import org.jspecify.annotations.NullMarked;
