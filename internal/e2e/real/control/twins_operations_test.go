//go:build real

package control_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/requesttest"
	"kstate/model"
)

// twinOperation is something that an operator or a broker does in ZooKeeper.
type twinOperation struct {
	name string
	do   func(*requesttest.Stagehand)
}

// twinDraw has random arguments for any operation. Its methods return nil if theirs is not possible with them.
type twinDraw struct {
	now        realkafka.Step
	tp         model.TopicPartition
	broker     int32
	assignment [][]int32
	topicID    byte
	unclean    bool
}

func drawTwinOperation(r *rand.Rand, now realkafka.Step, step int) *twinOperation {
	kinds := []func(twinDraw) *twinOperation{twinDraw.create, twinDraw.create, twinDraw.grow, twinDraw.delete, twinDraw.delete,
		twinDraw.stop, twinDraw.stop, twinDraw.start, twinDraw.start, twinDraw.start, twinDraw.elect, twinDraw.reassign, twinDraw.reassign,
		twinDraw.expandISR, twinDraw.expandISR, twinDraw.expandISR, twinDraw.failover}
	for {
		kind := kinds[r.IntN(len(kinds))]
		for range 50 {
			d := twinDraw{now: now, tp: model.TP(fmt.Sprint("t", r.IntN(4)), r.Int32N(4)), broker: twinBrokers[r.IntN(len(twinBrokers))],
				topicID: byte(10 + step), unclean: r.IntN(3) == 0}
			for range 1 + r.IntN(3) {
				var replicas []int32
				for _, i := range r.Perm(len(twinBrokers))[:1+r.IntN(3)] {
					replicas = append(replicas, twinBrokers[i])
				}
				d.assignment = append(d.assignment, replicas)
			}
			if op := kind(d); op != nil {
				return op
			}
		}
	}
}

func (d twinDraw) isUp(id int32) bool { return slices.Contains(d.now.Brokers, fmt.Sprint(id)) }

func (d twinDraw) topicExists() bool { return len(d.now.Topics[d.tp.Topic].Partitions) > 0 }

func (d twinDraw) topicIsKept() bool {
	return d.topicExists() && !slices.Contains(d.now.DeleteTopics, d.tp.Topic)
}

func (d twinDraw) hasState(tp model.TopicPartition) bool {
	state, ok := d.now.Partitions[tp.String()]
	return ok && state.Error == ""
}

func (d twinDraw) create() *twinOperation {
	if d.topicExists() {
		return nil
	}
	return &twinOperation{fmt.Sprint("create ", d.tp.Topic, d.assignment, " unclean ", d.unclean), func(s *requesttest.Stagehand) {
		config := model.EncodeConfig(map[string]string{model.UncleanSetting: strconv.FormatBool(d.unclean)})
		s.Create(model.TopicConfigPath(d.tp.Topic), string(config), 0)
		s.Create(model.TopicPath(d.tp.Topic), string(requesttest.TopicZnode(d.topicID, d.assignment...)), 0)
	}}
}

func (d twinDraw) grow() *twinOperation {
	if !d.topicIsKept() || d.now.Reassign != nil {
		return nil
	}
	return &twinOperation{fmt.Sprint("grow ", d.tp.Topic, d.assignment[0]), func(s *requesttest.Stagehand) {
		path := model.TopicPath(d.tp.Topic)
		a, _, err := model.DecodeTopic(path, s.Get(path))
		if err != nil {
			s.T.Fatal(err)
		}
		added := model.PartitionAssignment{Partition: int32(len(a.Partitions))}
		added.Replicas = d.assignment[0]
		a.Partitions = append(a.Partitions, added)
		s.Set(path, model.EncodeTopic(a))
	}}
}

func (d twinDraw) delete() *twinOperation {
	if !d.topicIsKept() {
		return nil
	}
	return &twinOperation{"delete " + d.tp.Topic, func(s *requesttest.Stagehand) { s.Create(model.DeleteTopicPath(d.tp.Topic), "", 0) }}
}

func (d twinDraw) stop() *twinOperation {
	if !d.isUp(d.broker) {
		return nil
	}
	return &twinOperation{fmt.Sprint("stop ", d.broker), func(s *requesttest.Stagehand) { s.Down(d.broker) }}
}

func (d twinDraw) start() *twinOperation {
	if d.isUp(d.broker) {
		return nil
	}
	return &twinOperation{fmt.Sprint("start ", d.broker), func(s *requesttest.Stagehand) { s.Up(d.broker) }}
}

func (d twinDraw) elect() *twinOperation {
	var entries []string
	for topic, t := range d.now.Topics {
		for n := range int32(len(t.Partitions)) {
			if d.hasState(model.TP(topic, n)) {
				entries = append(entries, fmt.Sprintf(`{"topic":%q,"partition":%d}`, topic, n))
			}
		}
	}
	if len(entries) == 0 || d.now.Preferred != nil {
		return nil
	}
	slices.Sort(entries)
	return &twinOperation{"preferred election", func(s *requesttest.Stagehand) {
		s.Create(model.PreferredReplicaElectionPath, `{"version":1,"partitions":[`+strings.Join(entries, ",")+`]}`, 0)
	}}
}

func (d twinDraw) reassign() *twinOperation {
	if !d.hasState(d.tp) || d.now.Reassign != nil {
		return nil
	}
	request := fmt.Sprintf(`{"version":1,"partitions":[{"topic":%q,"partition":%d,"replicas":[%s]}]}`,
		d.tp.Topic, d.tp.Partition, model.JoinIDs(d.assignment[0]))
	return &twinOperation{"reassign " + request, func(s *requesttest.Stagehand) { s.Create(model.ReassignPartitionsPath, request, 0) }}
}

// expandISR does what a leader before Kafka 2.7 does when its followers have caught up.
func (d twinDraw) expandISR() *twinOperation {
	state := d.now.Partitions[d.tp.String()]
	var joining []int32
	for _, id := range d.now.Topics[d.tp.Topic].Partitions[fmt.Sprint(d.tp.Partition)] {
		if d.isUp(id) && !slices.Contains(state.ISR, id) {
			joining = append(joining, id)
		}
	}
	if !d.hasState(d.tp) || !d.isUp(state.Leader) || len(joining) == 0 {
		return nil
	}
	return &twinOperation{fmt.Sprint(joining, " join the ISR of ", d.tp), func(s *requesttest.Stagehand) {
		path := model.TopicPartitionStatePath(d.tp)
		l, _, err := model.DecodePartitionState(path, s.Get(path))
		if err != nil {
			s.T.Fatal(err)
		}
		l.ISR = slices.Concat(l.ISR, joining)
		s.Set(path, model.EncodePartitionState(l))
		s.Create(model.IsrChangeNotificationPath+"/isr_change_", string(model.EncodeIsrChange([]model.TopicPartition{d.tp})), zk.FlagSequence)
	}}
}

func (d twinDraw) failover() *twinOperation {
	return &twinOperation{"failover", func(s *requesttest.Stagehand) {
		if err := s.Conn.Delete(s.Chroot+model.ControllerPath, -1); err != nil {
			s.T.Fatal(err)
		}
	}}
}
