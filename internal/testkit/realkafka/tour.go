package realkafka

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// Tour returns the script with which the recordings in testdata were made. It deletes a topic while
// a replica is dead, and brings that broker back. It runs a preferred election and a reassignment
// through their znodes, an unclean election and a controlled shutdown. It needs freshly started
// brokers 1 to 3.
func Tour() []Action {
	const (
		election = `{"version":1,"partitions":[{"topic":"clicks","partition":0},` +
			`{"topic":"clicks","partition":1},{"topic":"unclean","partition":0}]}`
		reassignment = `{"version":1,"partitions":[{"topic":"clicks","partition":0,"replicas":[2,3]}]}`
	)
	return []Action{
		{
			Name:  "three topics created",
			Do:    createTourTopics,
			Until: func(s Step) bool { return len(s.Partitions) == 6 },
		},
		killAction(2),
		{
			Name: "orders deleted while broker 2 is dead",
			Do: func(c *Cluster) {
				// The request times out, because the deletion has to wait for broker 2.
				if err := c.DeleteTopic("orders"); err != nil && !errors.Is(err, kerr.RequestTimedOut) {
					c.t.Fatal(err)
				}
			},
		},
		{
			Name: "broker 2 returned, orders goes, isr whole",
			Do:   func(c *Cluster) { c.StartBroker(2) },
			Until: func(s Step) bool {
				_, ordersExists := s.Topics["orders"]
				return s.isRegistered(2) && !ordersExists && s.hasFullISRs()
			},
			Limit: 90 * time.Second,
		},
		{
			Name:  "preferred election",
			Do:    func(c *Cluster) { c.Put("/admin/preferred_replica_election", election) },
			Until: func(s Step) bool { return s.Preferred == nil && s.hasLeader("unclean-0", 2) },
		},
		{
			Name: "clicks-0 reassigned to 2,3",
			Do:   func(c *Cluster) { c.Put("/admin/reassign_partitions", reassignment) },
			Until: func(s Step) bool {
				return s.Reassign == nil && slices.Equal(s.Topics["clicks"].Partitions["0"], []int32{2, 3})
			},
		},
		killAction(3),
		killAction(2),
		{
			Name:  "broker 3 returned: unclean election of unclean-0",
			Do:    func(c *Cluster) { c.StartBroker(3) },
			Until: func(s Step) bool { return s.isRegistered(3) && s.hasLeader("unclean-0", 3) },
			Limit: 40 * time.Second,
		},
		{
			Name:  "broker 2 returned, isr whole",
			Do:    func(c *Cluster) { c.StartBroker(2) },
			Until: func(s Step) bool { return s.isRegistered(2) && s.hasLeader("clicks-0", 2) && s.hasFullISRs() },
			Limit: 60 * time.Second,
		},
		{
			Name:  "broker 3 shut down in a controlled way",
			Do:    func(c *Cluster) { c.TermBroker(3) },
			Until: func(s Step) bool { return !s.isRegistered(3) },
		},
	}
}

func createTourTopics(c *Cluster) {
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	c.CreateTopic("clicks", [][]int32{{1, 2}, {2, 1}}, nil)
	c.CreateTopic("unclean", [][]int32{{2, 3}}, map[string]string{"unclean.leader.election.enable": "true"})
}

// killAction returns an action that kills a broker and waits for its session to expire.
func killAction(id int32) Action {
	return Action{
		Name:  fmt.Sprintf("broker %d killed", id),
		Do:    func(c *Cluster) { c.KillBroker(id) },
		Until: func(s Step) bool { return !s.isRegistered(id) },
	}
}

func (s Step) isRegistered(broker int32) bool { return slices.Contains(s.Brokers, fmt.Sprint(broker)) }

func (s Step) hasLeader(tp string, leader int32) bool {
	partition, ok := s.Partitions[tp]
	return ok && partition.Error == "" && partition.Leader == leader
}

// hasFullISRs reports whether every ISR has two members. Once orders is deleted, all of the tour's
// partitions have two replicas.
func (s Step) hasFullISRs() bool {
	for _, partition := range s.Partitions {
		if len(partition.ISR) != 2 {
			return false
		}
	}
	return true
}
