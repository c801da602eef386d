package engine_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"kstate/internal/testkit/cost"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check that a client can't make the controller work for minutes or run out of memory.
// They use a cluster (see cluster_test.go). c.call sends a request and returns its response, and
// wantTopicErrors checks the error for each topic in it. newTopic takes a partition count and a
// replication factor, and smallTopic has one of each.

// A request of a few bytes can ask for two billion partitions. The controller must reject it.
func TestAFewBytesCannotAskForBillionsOfPartitions(t *testing.T) {
	const limit = model.MostPartitions
	c := newCluster(t, 1, 2, 3)
	c.putTopic("orders", []int32{1})
	c.run()
	validate := func(topics ...model.NewTopic) model.Response {
		return c.call(&model.CreateTopics{ValidateOnly: true, Topics: topics})
	}

	for _, count := range []int32{math.MaxInt32, limit + 1} {
		response := validate(newTopic("wide", count, 1), smallTopic("small"))
		wantTopicErrors(t, response, model.ErrInvalidPartitions, model.ErrNone)
	}

	// When a topic grows, only the added partitions count, and orders has one already.
	for _, count := range []int32{math.MaxInt32, limit + 2} {
		topics := []model.GrownTopic{{Topic: "orders", Count: count}}
		response := c.call(&model.CreatePartitions{ValidateOnly: true, Topics: topics})
		wantTopicErrors(t, response, model.ErrInvalidPartitions)
	}

	// The limit applies to all topics of a request together: b doesn't fit beside a, but c does.
	response := validate(newTopic("a", limit/2+1, 1), newTopic("b", limit/2, 1), smallTopic("c"))
	wantTopicErrors(t, response, model.ErrNone, model.ErrInvalidPartitions, model.ErrNone)
}

// Topic names that differ only in '.' and '_' collide. To find collisions, the controller lists the
// topics once for a request, not for each of its topics.
func TestNamesAreReadOncePerRequest(t *testing.T) {
	c := newCluster(t, 1)
	c.putTopic("dot.ted", []int32{1})
	c.run()
	listings := 0
	c.observeCalls(func(call *model.Call) {
		op := call.Ops[0]
		listsTopics := op.Kind == model.OpChildren && op.Path == znode.TopicsPath
		if listsTopics && !op.Watch { // the listings with a watch belong to TopicChange events
			listings++
		}
	})

	response := c.call(createRequest(
		smallTopic("dot_ted"), // collides with an existing topic
		smallTopic("new.one"),
		smallTopic("new_one"), // collides with a topic of the same request
		smallTopic("x_y"),
	))

	const collision = model.ErrInvalidTopicException
	wantTopicErrors(t, response, collision, model.ErrNone, collision, model.ErrNone)
	wantEqual(t, "listings of all topics", listings, 1)
}

var longestTimeout = model.Mutation{TimeoutMillis: math.MaxInt32}

// A client asks for 100 topics, and disconnects while the third is being created. The controller finishes
// that topic, may begin one more before it notices, and leaves out the rest.
func TestWorkStopsWhenTheClientHasGone(t *testing.T) {
	c := newCluster(t, 1)
	request := &model.CreateTopics{Mutation: longestTimeout}
	for i := range 100 {
		request.Topics = append(request.Topics, smallTopic(fmt.Sprintf("t%d", i)))
	}
	id := c.send(request)
	c.observeCalls(func(call *model.Call) {
		if call.Purpose == "create_topic" && call.Ops[0].Path == znode.TopicPath("t2") {
			c.world.Push(&model.ClientLeft{ID: id})
		}
	})

	c.run()

	if created := len(slices.Collect(c.engine.View().Topics())); created < 3 || created > 4 {
		t.Errorf("got %d topics, want 3 or 4", created)
	}
	wantEqual(t, "response", c.response(id), nil)
	wantEqual(t, "running admin requests", len(c.engine.AdminSteps()), 0)
}

// A client disconnects while its request only waits for the deletion to take effect.
func TestWaitStopsWhenTheClientHasGone(t *testing.T) {
	c := newCluster(t, 1)
	c.call(createRequest(smallTopic("t0")))
	c.world.Respond = nil // the broker stops responding, so the deletion can't finish
	id := c.send(&model.DeleteTopics{Mutation: longestTimeout, Topics: []model.TopicOrID{{Topic: "t0"}}})
	c.runUntilTimerIsSet()

	c.world.Push(&model.ClientLeft{ID: id})
	c.run()

	wantEqual(t, "running timers", len(c.world.Alarms), 0)
	wantEqual(t, "response", c.response(id), nil)
}

// runUntilTimerIsSet runs the controller until a request begins to wait, and sets the timer for its timeout.
func (c *cluster) runUntilTimerIsSet() {
	c.t.Helper()
	for len(c.world.Alarms) == 0 {
		step, _ := c.world.TakeStep(c.engine)
		if step == nil {
			c.t.Fatalf("the controller became idle, want it to set a timer")
		}
	}
}

// newClusterWithBacklog returns a cluster whose controller has yet to handle this many cheap events.
func newClusterWithBacklog(t testing.TB, events int) *cluster {
	c := newCluster(t, 1)
	for range events {
		c.send(&model.ListPartitionReassignments{})
	}
	return c
}

// An event must not cost more because many others wait behind it. Ten times the events should allocate
// about ten times the memory. Copying the queue for each event would make that a hundred times.
func TestLongQueueIsNotCopied(t *testing.T) {
	short := newClusterWithBacklog(t, 1000)
	long := newClusterWithBacklog(t, 10_000)

	_, shortBytes := cost.Allocations(short.run)
	_, longBytes := cost.Allocations(long.run)

	if longBytes > 20*shortBytes {
		t.Errorf("10,000 events allocate %d bytes, want at most 20 times the %d of 1,000 events", longBytes, shortBytes)
	}
}

func BenchmarkLongQueue(b *testing.B) {
	for _, events := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(events, " events"), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				c := newClusterWithBacklog(b, events)
				b.StartTimer()
				c.run()
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*events), "ns/event")
		})
	}
}
