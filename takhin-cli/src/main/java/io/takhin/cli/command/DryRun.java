package io.takhin.cli.command;

/** The option {@code --dry-run}, and the words for its results. */
public final class DryRun {

    /** For requests to a cluster. */
    public static final Option<Boolean> OPTION =
            Option.flag("--dry-run", "let the cluster check the request without changing anything; same exit codes");

    /** For changes of a stopped node's directory. */
    public static final Option<Boolean> OFFLINE =
            Option.flag("--dry-run", "check the request without changing anything");

    private DryRun() {}

    /** The verb that starts a result line: "deleted", or "dry run: would delete". */
    public static String verb(boolean dryRun, String done, String wouldDo) {
        return dryRun ? "dry run: would " + wouldDo : done;
    }

    /** Like {@code verb}, in the passive: "deleted", or "dry run: would be deleted". */
    public static String done(boolean dryRun, String done) {
        return dryRun ? "dry run: would be " + done : done;
    }
}
