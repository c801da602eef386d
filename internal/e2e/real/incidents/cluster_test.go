//go:build real

package incidents_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// An incidentCluster is a cluster of three real brokers in which a test causes incidents and checks
// kstate's diagnosis. Broker 1 is the first controller, broker 2 has two log directories, and the
// topic "steady" has one partition on all three brokers.
//
// Brokers reach each other through proxies, so that a test can cut a single connection. Starting a
// cluster is slow, so an incident usually ends by repairing it for the next one:
//
//	c.createAndWrite("cut", []int32{2, 3}) // one partition, on brokers 2 and 3
//	c.Link(2).CutFollower(3)               // broker 3 can no longer fetch from broker 2
//	c.writeWithAcks1("cut", 5)
//	c.waitForAudit("follower-not-fetching broker=3")
//	c.Link(2).Repair()
//	c.cleanUpTopic("cut")
type incidentCluster struct {
	*realkafka.Cluster
	t       *testing.T
	changer *clitest.Changer // runs the kstate commands that change the cluster

	version        string            // the Kafka release
	brokerConf     map[string]string // a change applies when a broker next starts
	broker2LogDirs []string
}

// startIncidentCluster starts a cluster of the given Kafka release. extraConf may be nil.
func startIncidentCluster(t *testing.T, version string, extraConf map[string]string) *incidentCluster {
	// A frozen broker must stay registered while kstate queries it.
	brokerConf := map[string]string{"zookeeper.session.timeout.ms": "30000"}
	maps.Copy(brokerConf, extraConf)
	logDirs := []string{filepath.Join(t.TempDir(), "a"), filepath.Join(t.TempDir(), "b")}

	options := realkafka.Options{
		Links:         true,
		BrokerConf:    brokerConf,
		PerBrokerConf: map[int32]map[string]string{2: {"log.dirs": strings.Join(logDirs, ",")}},
	}
	cluster := realkafka.StartCluster(t, realkafka.Require(t, version), options)

	c := &incidentCluster{
		Cluster:        cluster,
		t:              t,
		changer:        clitest.NewChanger(t, cluster.Connect()),
		version:        version,
		brokerConf:     brokerConf,
		broker2LogDirs: logDirs,
	}
	c.createAndWrite("steady", []int32{1, 2, 3})
	c.pollBrokersInBackground()
	return c
}

// pollBrokersInBackground queries the brokers until the test ends, as the dashboard does. The test
// then fails if one of kstate's requests made a broker log a warning or an error.
func (c *incidentCluster) pollBrokersInBackground() {
	const interval = time.Second // shorter than the dashboard's, to catch more transient states
	ctx := c.t.Context()
	live := source.Live{
		ZooKeeper: zkwatch.Options{Servers: c.Connect()},
		Brokers:   newPlaintextProber(),
		OnUnasked: func(string) {},
	}

	var polling sync.WaitGroup
	brokersResponded := false
	polling.Go(func() {
		for ctx.Err() == nil {
			// A short test can end during the first query, so let that query finish.
			snap, err := live.Snapshot(context.WithoutCancel(ctx), source.ControllerZnodes)
			if err == nil && snap.Brokers.Reached() {
				brokersResponded = true
			}
			time.Sleep(interval)
		}
	})

	c.t.Cleanup(func() {
		polling.Wait()
		if !brokersResponded {
			c.t.Error("the brokers never responded to kstate, so their logs prove nothing")
		}
		for _, id := range c.IDs() {
			if warnings := realkafka.ReadRequestErrors(c.serverLog(id)); warnings != nil {
				c.t.Errorf("kstate made broker %d log %d warnings or errors, want none. The first:\n%s",
					id, len(warnings), warnings[0])
			}
		}
	})
}

func newPlaintextProber() *probe.Prober {
	return &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}}
}

func (c *incidentCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// kstate runs a command with the addresses of both ZooKeeper and the brokers.
func (c *incidentCluster) kstate(command string) clitest.Output {
	args := append(strings.Fields(command), "--zookeeper", c.Connect(), "--bootstrap-server", c.Bootstrap())
	return clitest.Kstate(c.t, args...)
}

// checkKstate runs and logs a command. It checks the exit code, and that stdout or stderr contains
// wantText.
func (c *incidentCluster) checkKstate(command string, wantCode int, wantText string) {
	c.t.Helper()
	result := c.kstate(command)
	output := result.Out + result.Err
	c.t.Logf("kstate %s\n%s", command, output)

	if result.Code != wantCode {
		c.t.Errorf("kstate %s: exit code %d, want %d", command, result.Code, wantCode)
	}
	if !strings.Contains(output, wantText) {
		c.t.Errorf("kstate %s: output lacks %q", command, wantText)
	}
}

// mustChange runs and confirms a kstate command that changes the cluster. Unlike c.kstate, it passes
// only ZooKeeper's address.
func (c *incidentCluster) mustChange(command string) {
	c.t.Helper()

	// The change sets up an incident, which kstate might refuse if it saw the brokers.
	asksBrokers := strings.Contains(command, "--bootstrap-server") || strings.Contains(command, "--listener-name")
	if !asksBrokers {
		command += " --zookeeper-only"
	}
	c.changer.RunJSON(clitest.ExitOK, command+" --accept-data-loss")
}

func (c *incidentCluster) audit() *clitest.AuditReport {
	c.t.Helper()
	report := &clitest.AuditReport{Output: c.kstate("audit --json")}
	if err := json.Unmarshal([]byte(report.Output.Out), report); err != nil {
		c.t.Fatalf("decoding audit --json: %v\n%s", err, report.Output.Err)
	}
	return report
}

// waitForAudit repeats kstate audit until one report meets all conditions, and returns that report.
// The condition "KIND FIELD=VALUE..." requires exactly one finding of that kind, with these JSON fields.
// The other conditions are noAlarms and onlyAlarm.
func (c *incidentCluster) waitForAudit(conditions ...string) *clitest.AuditReport {
	c.t.Helper()
	deadline := time.Now().Add(clitest.Timeout)
	for {
		report := c.audit()
		unmet := slices.DeleteFunc(slices.Clone(conditions), report.Has)
		if len(unmet) == 0 {
			return report
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("audit did not report %q within %v:\n%s", unmet, clitest.Timeout, c.kstate("audit").Out)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

// noAlarms is the condition that audit reports no errors or warnings.
const noAlarms = "alarms"

// onlyAlarm returns the condition that audit reports errors or warnings of this kind, and of no other.
func onlyAlarm(kind string) string { return "alarms " + kind }

// waitForNoAlarms waits until kstate audit reports no errors or warnings.
func (c *incidentCluster) waitForNoAlarms() {
	c.t.Helper()
	c.waitForAudit(noAlarms)
}

// createAndWrite creates a topic with one partition for each replica list, and writes one record.
func (c *incidentCluster) createAndWrite(topic string, replicaLists ...[]int32) {
	c.t.Helper()
	c.CreateTopic(topic, replicaLists, nil)
	c.write(topic, 1)
}

// cleanUpTopic deletes a topic, and waits until the cluster is healthy.
func (c *incidentCluster) cleanUpTopic(topic string) {
	c.t.Helper()
	c.mustChange("topics delete --topic " + topic)
	c.waitForNoAlarms()
}

// startAndWait starts a broker, and waits until all three brokers know each other.
func (c *incidentCluster) startAndWait(id int32) {
	c.t.Helper()
	c.StartBroker(id)
	c.WaitBrokers(c.IDs()...)
}

// statePath returns the full path of the state znode of a topic's partition 0.
func (c *incidentCluster) statePath(topic string) string {
	return c.Chroot + znode.TopicPartitionStatePath(model.TP(topic, 0))
}

// readState returns the state znode of a topic's partition 0.
func (c *incidentCluster) readState(topic string) model.LeaderIsrAndControllerEpoch {
	c.t.Helper()
	path := c.statePath(topic)
	data, _, err := c.Conn.Get(path)
	c.must(err)
	state, _, _ := znode.DecodePartitionState(path, data)
	return state
}

// editState rewrites the state znode of a topic's partition 0 without notifying any broker.
func (c *incidentCluster) editState(topic string, edit func(*model.LeaderIsrAndControllerEpoch)) {
	c.t.Helper()
	state := c.readState(topic)
	edit(&state)
	_, err := c.Conn.Set(c.statePath(topic), znode.EncodePartitionState(state), -1)
	c.must(err)
}

// waitForISRSize waits until the ISR of a topic's partition 0 has the given size.
func (c *incidentCluster) waitForISRSize(topic string, size int) {
	c.t.Helper()
	wait.For(c.t, fmt.Sprintf("an ISR of size %d for %s-0", size, topic), func() bool {
		return len(c.readState(topic).ISR) == size
	})
}
