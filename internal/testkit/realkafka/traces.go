package realkafka

import (
	"regexp"
	"strings"
)

var (
	logEntryStart = regexp.MustCompile(`(?m)^\[\d{4}-[^\]]*\] `)
	// causedByReading matches the handlers of the requests that kstate reads with, in a stack trace, and the
	// errors that these handlers log without one.
	causedByReading = regexp.MustCompile(`KafkaApis\.\S*handle(ApiVersions|TopicMetadata|OffsetFetch|List|Describe)` +
		`|Error while responding to offset request|Number of alive brokers`)
)

// failedDirWarning is logged for each DescribeLogDirs from Kafka 2.6 on, while a directory is offline. No other
// request names that directory. Kafka: ReplicaManager.describeLogDirs.
const failedDirWarning = "Unable to describe replica dirs"

// TracesOfReading returns the first two lines of each warning or error in a broker's log that a reading request
// has caused. It leaves out the warning about a failed directory, and that about a client that has given up.
func TracesOfReading(log string) (traces []string) {
	for _, entry := range logEntryStart.Split(log, -1) {
		level, _, _ := strings.Cut(entry, " ")
		alarming := level == "WARN" || level == "ERROR" || level == "FATAL"
		if alarming && causedByReading.MatchString(entry) && !strings.Contains(entry, failedDirWarning) {
			lines := strings.SplitN(entry, "\n", 3)
			traces = append(traces, strings.Join(lines[:min(2, len(lines))], "\n"))
		}
	}
	return traces
}
