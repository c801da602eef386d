package integration_test

// These tests take the lab's brokers 1 and 2 for those of a migration in dual-write. A broker in KRaft mode
// is one whose registration the prober doesn't get.

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/system"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// inDualWrite returns the lab's cluster as it would look under a KRaft controller, and the brokers' addresses.
func (l *probedLab) inDualWrite(inKRaftMode ...int32) (*state.Cluster, map[int32]string) {
	snap, err := source.Live{ZooKeeper: zkwatch.Options{Servers: l.Cluster().Addr()}}.
		Snapshot(l.T.Context(), source.ControllerZnodes)
	if err != nil {
		l.T.Fatal(err)
	}
	cluster := state.ClusterOf(snap)

	addresses := map[int32]string{}
	for _, b := range cluster.View().Brokers() {
		addresses[b.ID] = net.JoinHostPort(b.Endpoints[0].Host, fmt.Sprint(b.Endpoints[0].Port))
	}

	const kraftController = `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":2}`
	cluster.Apply(model.Znode{Path: znode.ControllerPath, Data: []byte(kraftController)})
	cluster.SetDualWrite(true)
	for _, id := range inKRaftMode {
		cluster.Apply(model.Znode{Path: znode.BrokerIDPath(id), Missing: true})
	}
	return cluster, addresses
}

// checkRoll calls the roll, and compares each broker's contact with want, such as "1 answered, 2 silent".
func (l *probedLab) checkRoll(cluster *state.Cluster, want string) {
	l.T.Helper()
	roll, err := l.prober.CallRoll(l.T.Context(), cluster)
	if err != nil {
		l.T.Fatal(err)
	}

	const labController = 1000
	delete(roll, labController)

	var contacts []string
	for _, id := range (state.BrokerAnswers{Brokers: roll}).IDs() {
		contacts = append(contacts, fmt.Sprint(id, " ", roll[id].Contact))
	}
	if got := strings.Join(contacts, ", "); got != want {
		l.T.Errorf("got the roll %q, want %q", got, want)
	}
}

func TestRollCallFindsHungBrokerInEitherMode(t *testing.T) {
	t.Parallel()
	modes := map[string][]int32{"ZooKeeper mode": nil, "KRaft mode": {2}, "both in KRaft mode": {1, 2}}
	for name, inKRaftMode := range modes {
		t.Run(name, func(t *testing.T) {
			l := startProbedLab(t)
			cluster, addresses := l.inDualWrite(inKRaftMode...)
			if len(inKRaftMode) == len(addresses) {
				l.prober.Bootstrap = []string{addresses[1]}
			}
			l.checkRoll(cluster, "1 answered, 2 answered")

			l.Do(command.SetBehavior{Broker: 2, Behavior: command.Frozen})
			l.checkRoll(cluster, "1 answered, 2 silent")
		})
	}
}

func TestRollCallNeedsAnAddress(t *testing.T) {
	l := startProbedLab(t)
	cluster, _ := l.inDualWrite(1, 2)

	if roll, err := l.prober.CallRoll(t.Context(), cluster); roll != nil || err != nil {
		t.Errorf("got the roll %v and the error %v, want neither", roll, err)
	}
}

func TestRollCallDoesWithoutDeadBootstrapServer(t *testing.T) {
	l := startProbedLab(t)
	cluster, _ := l.inDualWrite(2)
	l.prober.Bootstrap = []string{system.ClosedAddress(t)}

	l.checkRoll(cluster, "1 answered, 2 answered")
}

func TestRollCallIncludesBrokerThatNobodyLists(t *testing.T) {
	l := startProbedLab(t)
	cluster, _ := l.inDualWrite(2)

	// Broker 7 is in the ISR, and broker 8 has left it.
	cluster.Apply(model.Znode{Path: znode.TopicPath("u"), Data: []byte(`{"partitions":{"0":[1,7,8]}}`)})
	cluster.Apply(model.Znode{
		Path: znode.TopicPartitionStatePath(model.TP("u", 0)),
		Data: []byte(`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":3,"isr":[1,7]}`),
	})

	l.checkRoll(cluster, "1 answered, 2 answered, 7 no-listener, 8 unreachable")
}

func TestRollCallRefusesBootstrapServerOfOtherCluster(t *testing.T) {
	l := startProbedLab(t)
	cluster, addresses := l.inDualWrite(1, 2)
	cluster.Apply(model.Znode{Path: znode.ClusterIDPath, Data: []byte(`{"version":"1","id":"other"}`)})
	l.prober.Bootstrap = []string{addresses[1]}

	_, err := l.prober.CallRoll(t.Context(), cluster)

	if err == nil || !strings.Contains(err.Error(), "belongs to cluster") {
		t.Errorf("got the error %v, want one about the cluster ID", err)
	}
}
