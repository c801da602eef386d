//go:build real

package realtest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// These methods of Operator (see operator.go) change and inspect the cluster without using kstate. Those
// that take a topic look only at its partition 0.

// Stop shuts a broker down in a controlled way.
func (p *Operator) Stop(id int32) {
	p.Cluster.TermBroker(id)
	p.Down[id] = true
}

// Start starts brokers, and waits until all brokers that are not down know each other.
func (p *Operator) Start(ids ...int32) {
	for _, id := range ids {
		p.Cluster.StartBroker(id)
		delete(p.Down, id)
	}
	running := slices.DeleteFunc(p.Cluster.IDs(), func(id int32) bool { return p.Down[id] })
	p.Cluster.WaitBrokers(running...)
}

// RemoveData removes a directory from the log.dirs of a stopped broker, or all its data if dir is "".
func (p *Operator) RemoveData(id int32, dir string) {
	if err := os.RemoveAll(filepath.Join(p.Cluster.DataDir(id), dir)); err != nil {
		p.T.Fatal(err)
	}
}

// RemoveTree deletes a znode and its descendants.
func (p *Operator) RemoveTree(path string) {
	children, _, err := p.Cluster.Conn.Children(p.Cluster.Chroot + path)
	for _, name := range children {
		p.RemoveTree(path + "/" + name)
	}
	if err == nil {
		err = p.Cluster.Conn.Delete(p.Cluster.Chroot+path, -1)
	}
	if err != nil {
		p.T.Fatalf("remove %s: %v", path, err)
	}
}

// Configs runs kafka-configs.sh with space-separated arguments. It must succeed.
func (p *Operator) Configs(args string) {
	p.T.Helper()
	if code, out := p.Tools.Run("kafka.admin.ConfigCommand", strings.Fields(args)...); code != 0 {
		p.T.Fatalf("kafka-configs.sh %s: exit code %d\n%s", args, code, out)
	}
}

// Partition0 reads partition 0 of a topic from ZooKeeper. The ISR is sorted.
func (p *Operator) Partition0(topic string) (leader int32, isr, replicas []int32) {
	snapshot, _ := realkafka.Snapshot(p.Cluster.Conn, p.Cluster.Chroot)
	partition := snapshot.Partitions[topic+"-0"]
	return partition.Leader, slices.Sorted(slices.Values(partition.ISR)), snapshot.Topics[topic].Partitions["0"]
}

// InSyncEverywhere reports whether a broker is in the ISR of each topic of which it has a replica.
func (p *Operator) InSyncEverywhere(id int32, exceptTopics ...string) bool {
	snapshot, err := realkafka.Snapshot(p.Cluster.Conn, p.Cluster.Chroot)
	if err != nil {
		return false
	}

	for name, topic := range snapshot.Topics {
		isReplica := slices.Contains(topic.Partitions["0"], id)
		inSync := slices.Contains(snapshot.Partitions[name+"-0"].ISR, id)
		if isReplica && !inSync && !slices.Contains(exceptTopics, name) {
			return false
		}
	}
	return true
}

// AwaitISR waits until a topic has the wanted ISR, which must be given in ascending order.
func (p *Operator) AwaitISR(topic string, want ...int32) {
	p.T.Helper()
	wait.For(p.T, fmt.Sprintf("%s has the ISR %v", topic, want), func() bool {
		_, isr, _ := p.Partition0(topic)
		return slices.Equal(isr, want)
	})
}

// AwaitReplicas waits until a topic has the wanted replicas, in that order.
func (p *Operator) AwaitReplicas(topic string, want ...int32) {
	p.T.Helper()
	wait.For(p.T, fmt.Sprintf("%s has the replicas %v", topic, want), func() bool {
		_, _, replicas := p.Partition0(topic)
		return slices.Equal(replicas, want)
	})
}

// Reassign requests a reassignment, and retries until the controller accepts it.
func (p *Operator) Reassign(topic string, target ...int32) {
	p.T.Helper()
	var request kadm.AlterPartitionAssignmentsReq
	request.Assign(topic, 0, target)
	wait.For(p.T, "the reassignment of "+topic+" is accepted", func() bool {
		response, err := p.Admin.AlterPartitionAssignments(clitest.TimeoutContext(p.T), request)
		return err == nil && response.Error() == nil
	})
}

// ChangeLeader waits until all replicas are in sync, and then makes another one the leader. If the
// topic has only one replica, it adds a second.
func (p *Operator) ChangeLeader(topic string) {
	p.T.Helper()
	_, _, replicas := p.Partition0(topic)
	p.AwaitISR(topic, slices.Sorted(slices.Values(replicas))...)

	// Move the leader to the end of the assignment, so that another replica is preferred.
	oldLeader, _, _ := p.Partition0(topic)
	target := model.Without(replicas, []int32{oldLeader})
	if len(target) == 0 {
		target = model.Without(p.Cluster.IDs(), replicas)[:1]
	}
	target = append(target, oldLeader)
	p.Reassign(topic, target...)
	p.AwaitReplicas(topic, target...)

	wait.For(p.T, topic+" has a new leader", func() bool {
		// Ignore the response: ZooKeeper shows whether the election worked.
		_, _ = p.Admin.ElectLeaders(clitest.TimeoutContext(p.T), kadm.ElectPreferredReplica, kadm.TopicsSet{topic: {0: {}}})
		leader, _, _ := p.Partition0(topic)
		return leader == target[0]
	})
}

// AwaitForgotten waits until the controller has logged that a topic's znode is gone.
func (p *Operator) AwaitForgotten(topic string) {
	deletedLine := regexp.MustCompile(`deleted topics: \[\w*Set\(` + topic + `\)`)
	wait.For(p.T, "the controller notices that "+topic+" is gone", func() bool {
		log, _ := os.ReadFile(p.Cluster.LogPath(p.Cluster.ControllerID()))
		return deletedLine.Match(log)
	})
}

// AwaitController waits until the controller has started and handled all earlier events. It requests
// a preferred election of no partitions, which the controller removes only after that.
func (p *Operator) AwaitController() {
	p.Cluster.Put(znode.PreferredReplicaElectionPath, string(znode.EncodePreferredReplicaElection(nil)))
	p.awaitZnodeGone("the controller has caught up", znode.PreferredReplicaElectionPath)
}

func (p *Operator) awaitZnodeGone(what, path string) {
	p.T.Helper()
	wait.For(p.T, what, func() bool {
		exists, _, err := p.Cluster.Conn.Exists(p.Cluster.Chroot + path)
		return err == nil && !exists
	})
}
