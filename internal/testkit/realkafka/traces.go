package realkafka

import (
	"regexp"
	"strings"
)

var (
	logEntryStart = regexp.MustCompile(`(?m)^\[\d{4}-[^\]]*\] `)

	// readRequestPattern matches log entries caused by the read-only requests that kstate sends: either
	// a stack trace through one of their handlers, or an error that those log without a stack trace.
	readRequestPattern = regexp.MustCompile(`KafkaApis\.\S*handle(ApiVersions|TopicMetadata|OffsetFetch|List|Describe)` +
		`|Error while responding to offset request|Number of alive brokers`)
)

// failedDirWarning is logged for each DescribeLogDirs while a directory is offline, from Kafka 2.6 on.
// kstate can't avoid it, because no other request names that directory.
// Kafka: ReplicaManager.describeLogDirs.
const failedDirWarning = "Unable to describe replica dirs"

// ReadRequestErrors returns the first two lines of each warning or error in a broker's log that was
// caused by a read-only request. It ignores failedDirWarning.
func ReadRequestErrors(log string) (traces []string) {
	for _, entry := range logEntryStart.Split(log, -1) {
		level, _, _ := strings.Cut(entry, " ")
		isWarningOrWorse := level == "WARN" || level == "ERROR" || level == "FATAL"
		if isWarningOrWorse && readRequestPattern.MatchString(entry) && !strings.Contains(entry, failedDirWarning) {
			lines := strings.SplitN(entry, "\n", 3)
			traces = append(traces, strings.Join(lines[:min(2, len(lines))], "\n"))
		}
	}
	return traces
}
