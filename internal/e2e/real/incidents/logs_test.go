//go:build real

package incidents_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/logoracle"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

var logsSeed = flag.Uint64("logs-seed", 1, "the seed of TestRealIncidentsAreInTheLogs")

// The live cluster is the oracle for its logs.
func TestRealIncidentsAreInTheLogs(t *testing.T) {
	for i, version := range []string{"2.4.1", "3.9.2"} {
		t.Run(version, func(t *testing.T) {
			x := &randomHistory{loggedCluster: startLoggedCluster(t, version), random: rand.New(rand.NewPCG(*logsSeed, uint64(i)))}
			// Each broker stops twice. A third time within minutes would rightly be reported as a loop.
			for _, n := range slices.Concat(x.random.Perm(3), x.random.Perm(3)) {
				x.outage(int32(n + 1))
			}
			if x.deletions == 0 || x.moves == 0 || x.offline == 0 || x.clean == 0 {
				t.Errorf("the seed leaves something untested: %+v", x.momentCounts)
			}
		})
	}
}

type randomHistory struct {
	*loggedCluster
	momentCounts
	random  *rand.Rand
	topics  []string // that have not been deleted
	created int
}

type momentCounts struct{ deletions, moves, offline, clean int }

// outage makes requests while a broker goes, while it is down, and while it returns.
func (x *randomHistory) outage(id int32) {
	for len(x.topics) < 3 {
		x.created++
		topic := fmt.Sprint("t", x.created)
		x.Cluster.CreateTopic(topic, x.assignment(), nil)
		x.topics = append(x.topics, topic)
	}
	how := "stop"
	if x.random.IntN(3) == 0 {
		x.Cluster.TermBroker(id)
	} else {
		how = "kill"
		x.Cluster.KillBroker(id)
	}
	moved := x.move() // Kafka accepts a killed broker as a target until its session expires
	x.awaitGone(id)
	x.check(fmt.Sprintf("%s broker %d, %s", how, id, moved))

	requests := []func() string{x.move, x.delete, x.elect, x.changeController}
	order := x.random.Perm(len(requests))
	for _, i := range order[1:] {
		x.check(requests[i]())
	}
	x.Cluster.StartBroker(id)
	x.Cluster.WaitBrokers(1, 2, 3)
	last := requests[order[0]]()
	x.recovered()
	x.check(fmt.Sprintf("start broker %d, %s", id, last))
}

// assignment has two partitions, with one or two replicas each.
func (x *randomHistory) assignment() [][]int32 {
	partitions := make([][]int32, 2)
	replicas := 1 + x.random.IntN(2)
	for i := range partitions {
		for _, n := range x.random.Perm(3)[:replicas] {
			partitions[i] = append(partitions[i], int32(n+1))
		}
	}
	return partitions
}

// move may be refused, as may the other requests. ZooKeeper shows what has become of them.
func (x *randomHistory) move() string {
	topic := kmsg.AlterPartitionAssignmentsRequestTopic{Topic: x.topics[x.random.IntN(len(x.topics))]}
	targets := x.assignment()
	for n, target := range targets {
		topic.Partitions = append(topic.Partitions, kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: int32(n), Replicas: target})
	}
	request := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	request.Topics = append(request.Topics, topic)
	_, _ = request.RequestWith(clitest.Soon(x.T), x.Cluster.Client())
	return fmt.Sprint("move ", topic.Topic, " to ", targets)
}

func (x *randomHistory) delete() string {
	i := x.random.IntN(len(x.topics))
	topic := x.topics[i]
	x.topics = slices.Delete(x.topics, i, i+1)
	x.Cluster.Put("/admin/delete_topics/"+topic, "")
	return "delete " + topic
}

func (x *randomHistory) elect() string {
	request := kmsg.NewPtrElectLeadersRequest()
	request.ElectionType = int8(x.random.IntN(2))
	request.TimeoutMillis = 2000
	_, _ = request.RequestWith(clitest.Soon(x.T), x.Cluster.Client())
	return []string{"preferred", "unclean"}[request.ElectionType] + " election"
}

func (x *randomHistory) changeController() string {
	if err := x.Cluster.Conn.Delete(x.Cluster.Chroot+"/controller", -1); err != nil {
		x.T.Fatal(err)
	}
	return "new controller"
}

// settled returns a state, and a time long before and shortly after which ZooKeeper had that state.
func (x *randomHistory) settled() (s realkafka.Step, at time.Time) {
	const quiet = 4 * time.Second
	wait.For(x.T, "the cluster settles", func() bool {
		time.Sleep(300 * time.Millisecond)
		readAt := time.Now()
		next, err := realkafka.Snapshot(x.Cluster.Conn, x.Cluster.Chroot)
		next.Tree = nil
		if err != nil || next.Controller == nil || !reflect.DeepEqual(s, next) {
			s = next
			at = time.Now().Add(quiet)
		}
		return readAt.After(at)
	})
	return s, at
}

func (x *randomHistory) check(action string) {
	s, at := x.settled()
	m := logoracle.Moment{After: action, Stamp: at.Format(logoracle.StampLayout), Deletions: s.DeleteTopics}
	for _, name := range slices.Sorted(maps.Keys(s.Topics)) {
		topic := s.Topics[name]
		for _, n := range slices.Sorted(maps.Keys(topic.Partitions)) {
			partition := name + "-" + n
			if len(topic.Adding[n])+len(topic.Removing[n]) > 0 {
				m.Moves = append(m.Moves, partition)
			}
			if s.Partitions[partition].Leader == model.NoLeader && !slices.Contains(m.Deletions, name) {
				m.Offline = append(m.Offline, partition)
			}
		}
	}
	m.Clean = len(s.Brokers) == 3 && clitest.Kstate(x.T, "audit", "--zookeeper", x.Cluster.Connect()).Code == clitest.ExitOK
	x.deletions += len(m.Deletions)
	x.moves += len(m.Moves)
	x.offline += len(m.Offline)
	if m.Clean {
		x.clean++
	}
	line, _ := json.Marshal(m)
	x.T.Logf("moment %s", line)

	outputs := map[int32]string{}
	for _, id := range x.Cluster.IDs() {
		output, err := os.ReadFile(x.Cluster.LogPath(id))
		if err != nil {
			x.T.Fatal(err)
		}
		outputs[id] = string(output)
	}
	m.Check(x.T, rand.New(rand.NewPCG(x.random.Uint64(), 0)), outputs)
}
