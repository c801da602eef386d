import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Reads lines of rules and a name, each in Base64, and prints what Kafka's SslPrincipalMapper makes of them: "=" and
 * the user in Base64, or "!" if it fails. It uses reflection, because the compiler does not see the jars.
 */
public class Mapper {
    public static void main(String[] args) throws Exception {
        Class<?> mapper = Class.forName("org.apache.kafka.common.security.ssl.SslPrincipalMapper");
        var fromRules = mapper.getMethod("fromRules", String.class);
        var getName = mapper.getMethod("getName", String.class);
        var in = new BufferedReader(new InputStreamReader(System.in));
        PrintStream out = System.out;
        for (String line; (line = in.readLine()) != null; ) {
            String[] words = line.split(" ", -1);
            try {
                String user = (String) getName.invoke(fromRules.invoke(null, decode(words[0])), decode(words[1]));
                out.println("=" + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
            } catch (java.lang.reflect.InvocationTargetException refused) {
                out.println("!");
            }
        }
    }

    static String decode(String word) {
        return new String(Base64.getDecoder().decode(word), StandardCharsets.UTF_8);
    }
}
