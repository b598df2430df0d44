package io.takhin.daemon.security;

import io.takhin.daemon.core.security.ScramKeys;
import io.takhin.daemon.port.security.PasswordKeys;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Map;

/**
 * Measures the CPU time of a failed login. The goal is the same time for a wrong password, for an unknown user, and for
 * a password of the maximum length.
 */
public final class PasswordMeasurement {

    private static final int GUESSES = 200;

    private PasswordMeasurement() {}

    public static void main(String[] args) {
        var passwords = new ScramPasswords();
        var known = passwords.derive("correct horse").join();
        var longest = "ä".repeat(PasswordKeys.CHARS_MAX);
        long wrongNs = 0;
        long unknownNs = 0;
        long longestNs = 0;
        // The cases take turns, because the code becomes faster while it is compiled.
        for (int i = 0; i < GUESSES; i++) {
            wrongNs += guess(passwords, known, "guess");
            unknownNs += guess(passwords, Map.of(), "guess");
            longestNs += guess(passwords, known, longest);
        }
        report("a wrong password", wrongNs);
        report("an unknown user", unknownNs);
        report("a password of the maximum length", longestNs);
    }

    /** Returns the CPU time of the threads that hash, in ns. */
    private static long guess(ScramPasswords passwords, Map<String, ScramKeys> keys, String password) {
        long startNs = hashingNs();
        var _ = passwords.matches(keys, password).join();
        return hashingNs() - startNs;
    }

    private static long hashingNs() {
        var threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(thread -> thread != null && thread.getThreadName().startsWith("takhin-passwords-"))
                .mapToLong(thread -> threads.getThreadCpuTime(thread.getThreadId()))
                .sum();
    }

    private static void report(String what, long totalNs) {
        System.out.printf("%s: %d us of CPU time%n", what, totalNs / GUESSES / 1000);
    }
}
