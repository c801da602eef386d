package lab_test

import (
	"encoding/json"
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// Querying the brokers must raise no false alarms. These tests audit healthy clusters, in which broker 1
// first leads orders-0. They use the helpers in helpers_incident_test.go.

func TestIdleClusterHasNoIncident(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, ordersScenario+"wait idle")

	for _, flag := range []string{"--ask-brokers", "--bootstrap-server " + incident.prober.Bootstrap[0]} {
		flags := flag + " --json --zookeeper " + incident.addr()

		out := runKstate(t, "audit "+flags)
		checkStdout(t, out, clitest.ExitOK, `"problems": []`)

		out = runKstate(t, "elect preview --strategy offline --topic orders "+flags)
		checkStdout(t, out, clitest.ExitOK, `"metadata_stale": false`)
	}
}

// Records are written and the leader moves throughout the audit. This test uses kstate's normal pause
// between broker queries, so it takes seconds.
func TestBusyClusterHasNoIncident(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, ordersScenario)
	audited := make(chan []string, 1)
	go func() { audited <- collectAlarms(t, incident.addr(), rounds.Of(1, 10)) }()

	rotations := [][]int32{{2, 3, 1}, {3, 1, 2}, {1, 2, 3}}
	for i := 0; len(audited) == 0; i++ { // until the audits are done
		rotated := rotations[i%len(rotations)]
		incident.Do(command.Reassign{TopicPartition: orders0, Target: rotated})
		incident.Await("the replicas are reordered", func(f *frame.Frame) bool {
			return slices.Equal(f.View.Assignment(orders0).Replicas, rotated)
		})
		incident.Do(command.RunElection{Strategy: model.PreferredStrategy})
		incident.Await("the leader has moved", func(f *frame.Frame) bool {
			return f.View.Leadership(orders0).Leader == rotated[0]
		})
		incident.AwaitSettled()
		incident.Do(command.Produce{TopicPartition: orders0, Records: 2000, Size: 100})
	}

	// Transient alarms, such as a pending reassignment, are legitimate.
	alarms := slices.DeleteFunc(<-audited, clitest.IsTransientFinding)
	if len(alarms) > 0 {
		t.Errorf("got the alarms %v on a healthy cluster, want none", alarms)
	}
}

// collectAlarms runs a number of audits, and returns the kinds of their errors and warnings.
func collectAlarms(t *testing.T, addr string, audits int) []string {
	var alarms []string
	for range audits {
		out := runKstate(t, "audit --json --ask-brokers --zookeeper", addr)
		var report clitest.AuditReport
		if err := json.Unmarshal([]byte(out.Out), &report); err != nil {
			t.Errorf("decoding the audit: %v; stderr: %s", err, out.Err)
		}
		alarms = append(alarms, report.Alarms()...)
	}
	return alarms
}
