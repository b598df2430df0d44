import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;

/**
 * Runs load generators in one JVM, so that the client is as warm as the nodes. Each line of standard input has the name
 * of a class and its arguments. The output of the class is followed by the line {@code done} or {@code failed}.
 */
final class WarmClient {
    private WarmClient() {}

    public static void main(String[] unused) throws ReflectiveOperationException {
        for (String line; (line = IO.readln()) != null; ) {
            var words = line.split(" +");
            try {
                Class.forName(words[0])
                        .getMethod("main", String[].class)
                        .invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
                IO.println("done");
            } catch (InvocationTargetException e) {
                e.getCause().printStackTrace();
                IO.println("failed");
            }
        }
    }
}
