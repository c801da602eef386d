package lab_test

import (
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// "kstate lab --state-change-log" writes the controller's state changes as Kafka does in state-change.log.

// stateChangeLine matches a line of that log, and captures its message:
//
//	[2026-01-02 15:04:05,000] INFO [Controller id=1000 epoch=1] MESSAGE (state.change.logger)
var stateChangeLine = regexp.MustCompile(
	`^\[\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}\] (?:INFO|TRACE) \[Controller id=1000 epoch=1\] (.*) \(state\.change\.logger\)$`)

// kafkaMessages has a pattern for each kind of message, below an example.
var kafkaMessages = []*regexp.Regexp{
	// Changed partition t-0 state from NonExistentPartition to NewPartition with assigned replicas 2,3
	regexp.MustCompile(`^Changed partition \S+ state from \w+ to \w+( with assigned replicas \d+(,\d+)*)?$`),

	// Changed state of replica 2 for partition t-0 from OnlineReplica to OfflineReplica
	regexp.MustCompile(`^Changed state of replica \d+ for partition \S+ from \w+ to \w+$`),

	// Changed partition t-0 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=2, ...)
	regexp.MustCompile(`^Changed partition \S+ from \w+ to OnlinePartition with state LeaderAndIsr\(leader=\d.*\)$`),

	// Partition t-0 state changed to (Leader:3,ISR:3,...) after removing replica 2 from the ISR
	regexp.MustCompile(`^Partition \S+ state changed to \(Leader:-?\d+,ISR:\d.*\) after removing replica \d+ from the ISR$`),
}

// parseStateChange returns the message in a line of the log, and whether the line has Kafka's format.
func parseStateChange(line string) (message string, ok bool) {
	match := stateChangeLine.FindStringSubmatch(line)
	if match == nil {
		return "", false
	}
	message = match[1]
	return message, slices.ContainsFunc(kafkaMessages, func(kind *regexp.Regexp) bool { return kind.MatchString(message) })
}

// readStateChanges checks that every line of a log has Kafka's format, and returns the messages.
func readStateChanges(t *testing.T, logFile string) []string {
	t.Helper()
	var messages []string
	log := strings.TrimSuffix(string(clitest.MustReadFile(t, logFile)), "\n")
	for line := range strings.SplitSeq(log, "\n") {
		message, ok := parseStateChange(line)
		if !ok {
			t.Errorf("this line doesn't have Kafka's format: %s", line)
			continue
		}
		messages = append(messages, message)
	}
	return messages
}

func TestLabWritesStateChangeLogInKafkasFormat(t *testing.T) {
	t.Parallel()
	logFile := tempPath(t, "state-change.log")
	process := clitest.Launch(t, "lab", "--headless", "--state-change-log", logFile)
	waitForOnline(t, process.Addr, defaultPartitions, defaultReplicas)

	// Delete the topic "unclean", which has one partition, on brokers 2 and 3.
	labtest.CreateMarker(t, labtest.Client(t, process.Addr), "unclean")
	clitest.AwaitState(t, process.Addr, "that the topic is gone", func(st *clitest.ClusterState) bool {
		return clitest.HasOnline(st, defaultPartitions-1, defaultReplicas-2) && len(st.Deletion.Queued) == 0
	})
	mustTerminate(t, process)

	messages := readStateChanges(t, logFile)

	// The partition's first election and each step of its replicas' deletion are logged.
	wantMessages := []string{
		"Changed partition unclean-0 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=2, leaderEpoch=0, isr=List(2, 3), leaderRecoveryState=RECOVERED, partitionEpoch=0)",
	}
	for _, broker := range []string{"2", "3"} {
		changed := "Changed state of replica " + broker + " for partition unclean-0 from "
		wantMessages = append(wantMessages,
			changed+"OnlineReplica to OfflineReplica",
			changed+"OfflineReplica to ReplicaDeletionStarted",
			changed+"ReplicaDeletionStarted to ReplicaDeletionSuccessful",
			changed+"ReplicaDeletionSuccessful to NonExistentReplica")
	}
	for _, want := range wantMessages {
		if !slices.Contains(messages, want) {
			t.Errorf("the log lacks %q:\n%s", want, strings.Join(messages, "\n"))
		}
	}
}

func TestLabWritesStateChangeLogToStdout(t *testing.T) {
	t.Parallel()
	process := clitest.Launch(t, "lab", "--headless", "--state-change-log", "-")
	waitForOnline(t, process.Addr, defaultPartitions, defaultReplicas)

	process.Stop(syscall.SIGTERM)

	checkContains(t, "stdout", process.Out.String(),
		"Changed partition orders-0 from NewPartition to OnlinePartition with state LeaderAndIsr(")
}
