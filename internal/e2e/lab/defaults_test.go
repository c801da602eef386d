package lab_test

import (
	"fmt"
	"sync"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// With no flag but the address, no all-clear is false, no leader goes to a broker that can't serve, and
// routine work raises no alarm. The simulated brokers say what is true.
func TestDefaultsAreSafe(t *testing.T) {
	parallelUnlessHeavy(t)
	seeds := rounds.Tiered(len(labFaults), 2*len(labFaults), 300)

	group := newLimitedSubtestGroup(t, concurrentDrillRounds)
	defer group.wait()
	for seed := range seeds {
		round := drawDefaultsRound(seed)
		group.start(fmt.Sprintf("seed %d, %s", seed, round.fault.name), round.play)
	}
}

func (r defaultsRound) play(t *testing.T) {
	defer func() {
		if t.Failed() {
			t.Logf("the scenario:\n%s", r.scenario)
		}
	}()
	cluster := startScenarioLab(t, lab.Options{}, "defaults", r.scenario)

	ifDown := fmt.Sprint("check --if-down ", r.toStop)
	results := runAllAtOnce(t, cluster.addr(), "check", "audit", ifDown)
	for _, line := range []string{"check", "audit"} {
		r.checkVerdict(t, line, results[line])
	}

	switch {
	case r.fault.kind == latent:
	case r.elects:
		checkElectedLeadersServe(t, cluster)
	case results[ifDown].Code == clitest.ExitOK:
		r.checkStopIsSafe(t, cluster, results[ifDown])
	}
}

// runAllAtOnce runs each command line with nothing added but the address.
func runAllAtOnce(t *testing.T, addr string, lines ...string) map[string]clitest.Output {
	outputs := make([]clitest.Output, len(lines))
	var running sync.WaitGroup
	for i, line := range lines {
		running.Go(func() { outputs[i] = runKstate(t, line, "--zookeeper", addr) })
	}
	running.Wait()

	byLine := map[string]clitest.Output{}
	for i, line := range lines {
		byLine[line] = outputs[i]
	}
	return byLine
}

func (r defaultsRound) checkVerdict(t *testing.T, line string, out clitest.Output) {
	switch {
	case r.fault.kind == evident && out.Code == clitest.ExitOK:
		t.Errorf("%s gives an all-clear:\n%s%s", line, out.Out, out.Err)
	case r.fault.kind == routine && out.Code != clitest.ExitOK:
		t.Errorf("%s raises an alarm, with exit code %d:\n%s%s", line, out.Code, out.Out, out.Err)
	}
}

// checkElectedLeadersServe runs a preferred election, and checks each partition that got another leader.
func checkElectedLeadersServe(t *testing.T, cluster labCluster) {
	before := leadersOf(cluster)

	out := runKstate(t, "elect run --all --yes --zookeeper", cluster.addr())

	for tp, leader := range leadersOf(cluster) {
		if old, existed := before[tp]; existed && leader != old && !becomesServed(cluster, tp) {
			t.Errorf("elect run gave %s to broker %d, which can't serve it:\n%s%s", tp, leader, out.Out, out.Err)
		}
	}
}

// checkStopIsSafe stops the broker that kstate has approved. Every partition that it hosts must then be
// served, unless it wasn't before.
func (r defaultsRound) checkStopIsSafe(t *testing.T, cluster labCluster, approval clitest.Output) {
	var served []model.TopicPartition
	for tp := range leadersOf(cluster) {
		if isServed(cluster, tp) {
			served = append(served, tp)
		}
	}

	cluster.KillAndExpire(r.toStop)

	for _, tp := range served {
		if !becomesServed(cluster, tp) {
			t.Errorf("%s is no longer served, after: %s", tp, approval.Out)
		}
	}
}

// leadersOf returns the leader that ZooKeeper names for each partition that has one.
func leadersOf(cluster labCluster) map[model.TopicPartition]int32 {
	leaders := map[model.TopicPartition]int32{}
	for topic := range cluster.Frame().View.Topics() {
		for n := range topic.Partitions() {
			tp := model.TP(topic.Name, n)
			if leader := leaderOf(cluster, tp); leader != model.NoLeader {
				leaders[tp] = leader
			}
		}
	}
	return leaders
}

func leaderOf(cluster labCluster, tp model.TopicPartition) int32 {
	path := znode.TopicPartitionStatePath(tp)
	data, _, _ := cluster.store().Get(path)
	state, present, err := znode.DecodePartitionState(path, data)
	if !present || err != nil {
		return model.NoLeader
	}
	return state.Leader
}

// isServed reports whether a client can reach the leader that ZooKeeper names, and write with acks=all.
func isServed(cluster labCluster, tp model.TopicPartition) bool {
	leader := cluster.broker(leaderOf(cluster, tp))
	if leader == nil {
		return false
	}

	switch leader.Behavior().Mode {
	case command.Frozen, command.Refusing, command.Misadvertised, command.Lagging:
		return false
	}
	_, err := leader.Write(tp, 1, command.DefaultRecordSize)
	return err == nil
}

// becomesServed is like isServed, but gives a new leader time to take over. A topic that was deleted
// meanwhile needs none.
func becomesServed(cluster labCluster, tp model.TopicPartition) bool {
	return wait.Within(clitest.Timeout, func() bool {
		return isServed(cluster, tp) || !znodeExists(cluster.store(), znode.TopicPath(tp.Topic))
	})
}
