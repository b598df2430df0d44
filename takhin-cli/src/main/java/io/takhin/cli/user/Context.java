package io.takhin.cli.user;

/**
 * A named cluster.
 *
 * @param bootstrap its admin addresses, HOST:PORT with commas between
 * @param isProtected whether changes need {@code --confirm-context NAME}; {@code protected} in the file
 * @param login how its commands log in
 */
public record Context(String name, String bootstrap, boolean isProtected, ContextLogin login) {

    private static final int NAME_LENGTH_MAX = 64;

    /** A context whose commands use the stored login. */
    public Context(String name, String bootstrap, boolean isProtected) {
        this(name, bootstrap, isProtected, ContextLogin.NONE);
    }

    /**
     * Checks a name: letters, digits, '.', '_' and '-', starting with a letter or digit, because it is part of a file
     * name.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public static String checkedName(String name) {
        boolean letters = name.chars().allMatch(c -> isLetterOrDigit(c) || c == '.' || c == '_' || c == '-');
        if (name.isEmpty() || name.length() > NAME_LENGTH_MAX || !letters || !isLetterOrDigit(name.charAt(0))) {
            throw new IllegalArgumentException("\"" + name + "\" is not a valid context name: use up to "
                    + NAME_LENGTH_MAX + " letters, digits, '.', '_' and '-', starting with a letter or digit");
        }
        return name;
    }

    private static boolean isLetterOrDigit(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    }
}
