package io.takhin.cli.shell;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.jline.terminal.Size;

/** Shows output longer than the screen page by page, with PAGER or less. */
record Pager(Map<String, String> env, OutputStream out) {

    /** Shows the output in the pager, or prints it if it fits the screen or there is no pager. */
    void show(ByteArrayOutputStream output, Size screen) throws IOException, InterruptedException {
        if (!isLonger(output.toByteArray(), screen.getRows(), screen.getColumns()) || !page(output)) {
            output.writeTo(out);
            out.flush();
        }
    }

    static boolean isLonger(byte[] output, int rows, int columns) {
        int lines = 0;
        int width = 0;
        for (byte b : output) {
            width++;
            if (b == '\n' || (columns > 0 && width > columns)) {
                lines++;
                width = 0;
            }
        }
        return rows > 0 && lines >= rows;
    }

    private boolean page(ByteArrayOutputStream output) throws InterruptedException {
        var pager = env.getOrDefault("PAGER", "less");
        if (pager.isBlank() || pager.equals("cat")) {
            return false;
        }
        var builder = new ProcessBuilder(List.of("sh", "-c", pager))
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putIfAbsent("LESS", "FRX");
        try {
            var process = builder.start();
            try (var in = process.getOutputStream()) {
                output.writeTo(in);
            } catch (IOException e) {
                // the user quit the pager, or it does not exist; the exit code tells which
            }
            return process.waitFor() != 127;
        } catch (IOException e) {
            return false;
        }
    }
}
