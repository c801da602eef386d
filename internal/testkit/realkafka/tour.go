package realkafka

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

const (
	// quiet is how long ZooKeeper must not change before a step is over. It is the value
	// with which the recordings were made. It defines where one step ends and the next
	// begins, so it must not be shortened to save time.
	quiet = 1500 * time.Millisecond
	// look is how often ZooKeeper is read during that time.
	look = 100 * time.Millisecond
	// stepTimeout is how long a step may take, unless its action says otherwise.
	stepTimeout = 30 * time.Second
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

func kill(id int32) func(*Cluster)  { return func(c *Cluster) { c.KillBroker(id) } }
func start(id int32) func(*Cluster) { return func(c *Cluster) { c.StartBroker(id) } }

func here(broker string) func(Step) bool {
	return func(s Step) bool { return slices.Contains(s.Brokers, broker) }
}

func gone(broker string) func(Step) bool { return func(s Step) bool { return !here(broker)(s) } }

func led(s Step, tp string, by int32) bool {
	p, ok := s.Partitions[tp]
	return ok && p.Error == "" && p.Leader == by
}

// wholeISR reports whether every partition has two replicas in its ISR. That is all of
// them once orders is deleted.
func wholeISR(s Step) bool {
	for _, p := range s.Partitions {
		if len(p.ISR) != 2 {
			return false
		}
	}
	return true
}

func (a Action) limit() time.Duration {
	if a.Limit == 0 {
		return stepTimeout
	}
	return a.Limit
}

// settle reads ZooKeeper until it is quiet and the action's condition is true, or until
// the time is up.
func settle(t testing.TB, c *Cluster, a Action, opts RunOptions) Step {
	t.Helper()
	reached := func(s Step) bool { return a.Until == nil || a.Until(s) }
	var last []byte
	since, end := time.Now(), time.Now().Add(a.limit())
	for {
		s, err := Snapshot(c.Conn, c.Chroot)
		if err != nil {
			t.Fatalf("%s: %v", a.Name, err)
		}
		opts.holdsController(t, a, &s)
		key, err := json.Marshal(s)
		if err != nil {
			t.Fatalf("%s: render what ZooKeeper holds: %v", a.Name, err)
		}
		now := time.Now()
		if !bytes.Equal(key, last) {
			last, since = key, now
		}
		if (now.Sub(since) > quiet && reached(s)) || now.After(end) {
			s.Reached = reached(s)
			return s
		}
		time.Sleep(look)
	}
}

// holdsController removes the outside controller from the list of brokers. It fails the
// test if this controller has lost its role, because everything after that would be
// meaningless.
func (o RunOptions) holdsController(t testing.TB, a Action, s *Step) {
	t.Helper()
	if o.OutsideController == 0 {
		return
	}
	if s.Controller == nil {
		t.Fatalf("%s: %d is no longer the controller, nobody is", a.Name, o.OutsideController)
	}
	if *s.Controller != o.OutsideController {
		t.Fatalf("%s: %d is no longer the controller, %d is", a.Name, o.OutsideController, *s.Controller)
	}
	s.Brokers = slices.DeleteFunc(s.Brokers, func(b string) bool { return b == strconv.Itoa(int(o.OutsideController)) })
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
