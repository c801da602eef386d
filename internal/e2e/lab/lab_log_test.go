package lab_test

import (
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// stateChangeLine matches a line of Kafka's state-change.log. Its first group is the message.
var stateChangeLine = regexp.MustCompile(
	`^\[\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}\] (?:INFO|TRACE) \[Controller id=1000 epoch=1\] (` +
		`Changed (partition \S+ state|state of replica \d+ for partition \S+) from \w+ to \w+( with assigned replicas \d+(,\d+)*)?` +
		`|Changed partition \S+ from \w+ to OnlinePartition with state LeaderAndIsr\(leader=\d.*\)` +
		`|Partition \S+ state changed to \(Leader:-?\d+,ISR:\d.*\) after removing replica \d+ from the ISR` +
		`) \(state\.change\.logger\)$`)

func TestLabWritesStateChangeLogInKafkasFormat(t *testing.T) {
	t.Parallel()
	logFile := tempPath(t, "state-change.log")
	process := clitest.Launch(t, "lab", "--headless", "--state-change-log", logFile)
	waitForOnline(t, process.Addr, defaultPartitions, defaultReplicas)

	// Delete the topic "unclean", which has one partition, on brokers 2 and 3.
	client := labtest.Client(t, process.Addr)
	if _, err := client.Create(model.DeleteTopicPath("unclean"), nil, 0, nil); err == nil {
		t.Error("ZooKeeper accepted a znode with an empty ACL, want an error")
	}
	labtest.CreateMarker(t, client, "unclean")
	clitest.AwaitState(t, process.Addr, "that the topic is gone", func(st *clitest.ClusterState) bool {
		return clitest.HasOnline(st, defaultPartitions-1, defaultReplicas-2) && len(st.Deletion.Queued) == 0
	})
	mustTerminate(t, process)

	// Every line has Kafka's format.
	var messages []string
	log := strings.TrimSuffix(string(clitest.MustReadFile(t, logFile)), "\n")
	for line := range strings.SplitSeq(log, "\n") {
		match := stateChangeLine.FindStringSubmatch(line)
		if match == nil {
			t.Errorf("this line doesn't have Kafka's format: %s", line)
			continue
		}
		messages = append(messages, match[1])
	}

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
			t.Errorf("the log lacks %q:\n%s", want, log)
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
