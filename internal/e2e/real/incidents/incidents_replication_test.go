//go:build real

package incidents_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// This file has the incidents of TestRealIncidents that concern leaders and followers.
// c.Link(3).CutFollower(2) stops broker 2 from fetching from broker 3. c.waitForAudit("KIND FIELD=VALUE")
// repeats kstate audit until it has such a finding. An alarm is a finding that is an error or a warning.
// cluster_test.go describes the cluster.

// leaderChangesUnderLoad moves the leadership of a busy partition around. That is normal operation,
// so audit must raise no alarms other than transient ones.
func leaderChangesUnderLoad(c *incidentCluster) {
	c.checkKstate("audit", clitest.ExitOK, "No problems found")
	c.createAndWrite("busy", []int32{1, 2, 3})

	stop := produceAndAuditInBackground(c, "busy")
	defer stop()

	for _, replicas := range []string{"2,3,1", "3,1,2", "1,2,3", "2,3,1"} {
		c.mustChange("reassign --topic busy --partition 0 --replicas " + replicas)
		result := c.changer.RunJSON(clitest.ExitOK, "elect run --strategy preferred --topic busy")
		if election := result.Elections["busy-0"]; !election.Verified {
			c.t.Errorf("election with replicas %s = %+v, want it verified", replicas, election)
		}
	}

	alarms := stop()
	if got := slices.DeleteFunc(alarms, clitest.IsTransientFinding); len(got) > 0 {
		c.t.Errorf("got alarms %q while leaders moved, want none", got)
	}
	c.cleanUpTopic("busy")
}

// produceAndAuditInBackground runs until the first call of stop, which returns the alarms of all audits.
func produceAndAuditInBackground(c *incidentCluster, topic string) (stop func() []string) {
	const recordsPerCall = 5000
	ctx, cancel := context.WithCancel(c.t.Context())
	go func() {
		for ctx.Err() == nil {
			_ = c.produce(ctx, topic, recordsPerCall, smallRecordBytes, kgo.AllISRAcks()) // fails when stopped
		}
	}()
	alarms := make(chan []string)
	go func() { alarms <- collectAlarms(ctx, c) }()

	return sync.OnceValue(func() []string {
		cancel()
		return <-alarms
	})
}

// collectAlarms repeats kstate audit until ctx ends, and returns the kinds of all errors and warnings.
// If an audit fails, its error message counts as an alarm.
func collectAlarms(ctx context.Context, c *incidentCluster) []string {
	var alarms []string
	for ctx.Err() == nil {
		result := c.kstate("audit --json")
		var report clitest.AuditReport
		if err := json.Unmarshal([]byte(result.Out), &report); err != nil {
			alarms = append(alarms, result.Err)
		}
		alarms = append(alarms, report.Alarms()...)
	}
	return alarms
}

// stuckHighWatermark has a follower that stops fetching, but stays in the ISR.
func stuckHighWatermark(c *incidentCluster) {
	c.createAndWrite("stuck", []int32{3, 1, 2})

	// Rewriting the state znode unchanged raises its version, so the leader can't shrink the ISR.
	c.editState("stuck", func(*model.LeaderIsrAndControllerEpoch) {})
	c.Link(3).CutFollower(2)
	c.writeWithAcks1("stuck", 5)

	c.waitForAudit("high-watermark-stuck partition=stuck-0 broker=2 severity=error")
	c.checkKstate("why partition stuck-0", clitest.ExitFound,
		"is 5 records behind, and is fetching too slowly or not at all")

	c.Link(3).Repair()
	c.write("stuck", 1)
	c.cleanUpTopic("stuck")
}

// throttledReassignment moves 30 MB to a throttled broker. kstate must report the progress, with a
// plausible estimate of the time left, and raise no alarm.
func throttledReassignment(c *incidentCluster) {
	const (
		records        = 30_000
		recordBytes    = 1000
		bytesPerSecond = 200_000
	)
	admin := kadm.NewClient(c.Client())
	alterThrottleOfBroker3 := func(op kadm.IncrementalOp) {
		rate := kadm.AlterConfig{
			Op:    op,
			Name:  "follower.replication.throttled.rate",
			Value: new(fmt.Sprint(bytesPerSecond)),
		}
		_, err := admin.AlterBrokerConfigs(clitest.TimeoutContext(c.t), []kadm.AlterConfig{rate}, 3)
		c.must(err)
	}

	// Brokers ignore a list of throttled replicas that is set at topic creation, so set it afterwards.
	alterThrottleOfBroker3(kadm.SetConfig)
	c.CreateTopic("big", [][]int32{{1}}, nil)
	allReplicas := kadm.AlterConfig{Name: "follower.replication.throttled.replicas", Value: new("*")}
	_, err := admin.AlterTopicConfigs(clitest.TimeoutContext(c.t), []kadm.AlterConfig{allReplicas}, "big")
	c.must(err)
	c.mustProduce("big", records, recordBytes, kgo.AllISRAcks())

	c.mustChange("reassign --topic big --partition 0 --replicas 3 --timeout 0")
	var finding clitest.AuditFinding
	wait.For(c.t, "2 MB to be replicated", func() bool {
		report := c.waitForAudit(noAlarms, "reassignment-in-progress partition=big-0")
		finding = report.Only("reassignment-in-progress")
		return numberField(finding, "bytes_copied") > 2e6
	})

	totalBytes := numberField(finding, "bytes_total")
	if totalBytes < 30e6 || totalBytes > 31e6 {
		c.t.Errorf("bytes_total = %v, want 30 to 31 MB, in %v", totalBytes, finding)
	}
	wantSeconds := (totalBytes - numberField(finding, "bytes_copied")) / bytesPerSecond
	if got := numberField(finding, "seconds_left"); got < wantSeconds/2 || got > wantSeconds*2 {
		c.t.Errorf("seconds_left = %v, want %v within a factor of 2, in %v", got, wantSeconds, finding)
	}
	c.checkKstate("reassign --list", clitest.ExitOK, " left\n")

	alterThrottleOfBroker3(kadm.DeleteConfig)
	wait.For(c.t, "the end of the reassignment", func() bool {
		return c.audit().Only("reassignment-in-progress") == nil
	})
	c.cleanUpTopic("big")
}

// numberField returns a numeric field of a finding, or 0 if it is absent.
func numberField(finding clitest.AuditFinding, name string) float64 {
	n, _ := finding[name].(float64)
	return n
}

// offlinePartitionWithLaggingReplicas stops the only in-sync replica of a partition. An unclean
// election would choose broker 1, so kstate must point out that broker 2 has more records.
func offlinePartitionWithLaggingReplicas(c *incidentCluster) {
	// Broker 1 gets 100 records, broker 2 gets 400, and broker 3 gets all 1000.
	c.CreateTopic("far", [][]int32{{3, 1, 2}}, nil)
	c.write("far", 100)
	c.Link(3).CutFollower(1)
	c.write("far", 300)
	c.Link(3).CutFollower(2)
	c.write("far", 600)
	c.TermBroker(3)
	c.Link(3).Repair()

	const wantLoss = "at least 300 offsets lost: broker 2 is furthest ahead, at offset 400"
	c.waitForAudit("offline-partition partition=far-0")
	c.checkKstate("elect preview --strategy unclean --topic far", clitest.ExitOK,
		"unclean: any records it is missing will be lost; "+wantLoss)
	c.checkKstate("elect run --strategy unclean --topic far --dry-run", clitest.ExitOK, "leader none -> 2")
	c.checkKstate("why partition far-0", clitest.ExitFound, "ending at offset 400")

	c.startAndWait(3)
	c.cleanUpTopic("far")
}

// editedStateZnode changes a partition's leader in ZooKeeper without the brokers' knowledge, and then
// runs the command that kstate suggests.
func editedStateZnode(c *incidentCluster) {
	c.createAndWrite("edited", []int32{1, 2, 3})
	c.editState("edited", func(state *model.LeaderIsrAndControllerEpoch) {
		state.Leader = 2
		state.LeaderEpoch++
	})

	conditions := []string{
		onlyAlarm("state-differs-from-brokers"),
		"state-differs-from-brokers partition=edited-0 zookeeper_leader=2 brokers_leader=1",
	}
	c.waitForAudit(conditions...)
	c.write("edited", 1)
	c.checkKstate("audit", clitest.ExitFound, "ZooKeeper has leader 2, but they have 1")

	// For the first 30 seconds kstate only advises waiting, because the brokers may be busy.
	var commands string
	wait.For(c.t, "a command that fixes the disagreement", func() bool {
		commands = c.waitForAudit(conditions...).Only("state-differs-from-brokers").Commands()
		return commands != ""
	})

	firstFix, _, _ := strings.Cut(commands, "\n")
	if want := "kstate controller move"; firstFix != want {
		c.t.Fatalf("first fix = %q, want %q", firstFix, want)
	}
	c.mustChange(strings.TrimPrefix(firstFix, "kstate "))
	c.waitForNoAlarms()
	c.write("edited", 1)
}
