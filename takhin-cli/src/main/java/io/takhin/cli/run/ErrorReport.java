package io.takhin.cli.run;

import io.takhin.cli.console.Style;
import io.takhin.cli.output.Documents;
import io.takhin.cli.output.OutputForm;
import io.takhin.cli.output.Text;
import io.takhin.common.error.AdminError;
import java.io.PrintStream;

/** Prints an error as one line: the problem, whether the change was or may have been applied, and the next step. */
record ErrorReport(PrintStream err, Style style) {

    void print(AdminError error, OutputForm form) {
        switch (form) {
            case JSON, JSONL -> {
                err.writeBytes(Documents.line(error));
                err.println();
            }
            case TABLE, WIDE, YAML, NAME -> err.println(style.red("takhin:") + " " + text(error));
        }
    }

    private static String text(AdminError error) {
        var line = new StringBuilder(oneLine(error.message()));
        switch (error.applied()) {
            case NO -> {}
            case YES ->
                line.append(
                        error.message().contains("changes were made") ? "" : "; changes were made before this error");
            case UNKNOWN -> line.append("; the outcome is unknown");
        }
        if (error.hint() != null) {
            line.append("; ").append(oneLine(error.hint()));
        }
        return line.toString();
    }

    private static String oneLine(String text) {
        return Text.printable(text.strip().replaceAll("\\s*\\R\\s*", " "));
    }
}
