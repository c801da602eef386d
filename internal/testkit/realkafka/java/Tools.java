import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.apache.kafka.common.utils.Exit;

/**
 * Runs Kafka's command-line tools one after the other. Each line of input is a main class and its
 * arguments, separated by tabs. Each line of output is the exit code and, in Base64, what the tool
 * has printed.
 */
public class Tools {
    /** The first exit code of the tool that runs: some tools catch Exited, and exit again. */
    static Integer code;

    static class Exited extends Error {}

    public static void main(String[] ignored) throws Exception {
        PrintStream answers = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, "UTF-8")); // only once, because Scala keeps it
        System.setErr(System.out);
        Exit.setExitProcedure((status, message) -> {
            if (code == null) {
                code = status;
            }
            throw new Exited();
        });
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null; ) {
            String[] words = line.split("\t", -1);
            printed.reset();
            code = null;
            int uncaught = 0;
            try {
                Class.forName(words[0]).getMethod("main", String[].class).invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
            } catch (InvocationTargetException e) {
                if (!(e.getCause() instanceof Exited)) {
                    System.out.println(e.getCause());
                    uncaught = 1;
                }
            }
            answers.println((code == null ? uncaught : code) + " " + Base64.getEncoder().encodeToString(printed.toByteArray()));
        }
    }
}
