import java.util.Map;

import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

// A topic policy that allows only names of up to 10 characters.
public class ShortNames implements CreateTopicPolicy {
    public void validate(RequestMetadata request) {
        if (request.topic().length() > 10) {
            throw new PolicyViolationException("the name is too long");
        }
    }

    public void configure(Map<String, ?> configs) {}

    public void close() {}
}
