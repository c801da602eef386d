package engine_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"kstate/internal/testkit/cost"
	"kstate/model"
)

// These tests check that a client can't make the controller work for minutes or run out of memory.
// They use a cluster (see cluster_test.go). sendAndRun and response take a request ID.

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
		wantTopicErrors(t, c.call(&model.CreatePartitions{ValidateOnly: true, Topics: topics}), model.ErrInvalidPartitions)
	}

	// The limit applies to all topics of a request together.
	response := validate(newTopic("a", limit/2+1, 1), newTopic("b", limit/2, 1), smallTopic("c"))
	wantTopicErrors(t, response, model.ErrNone, model.ErrInvalidPartitions, model.ErrNone)
}

// The names of all topics are read once for a request, not for each of its topics. The
// request's own topics count too.
func TestNamesAreReadOncePerRequest(t *testing.T) {
	c := newCluster(t, 1)
	c.putTopic("dot.ted", []int32{1})
	c.run()
	reads := 0
	c.world.Fault = func(call *model.Call) *model.Result {
		if call.Ops[0].Kind == model.OpChildren && call.Ops[0].Path == model.TopicsPath && !call.Ops[0].Watch {
			reads++
		}
		return nil
	}

	response := c.call(createRequest(smallTopic("dot_ted"), smallTopic("new.one"), smallTopic("new_one"), smallTopic("x_y")))

	const collision = model.ErrInvalidTopicException // names that differ only in '.' and '_' collide
	wantTopicErrors(t, response, collision, model.ErrNone, collision, model.ErrNone)
	wantEqual(t, "listings of all topics", reads, 1)
}

// When a client closes its connection, the topic that is being created is finished, and the
// others are not begun.
func TestWorkStopsWhenTheClientHasGone(t *testing.T) {
	c := newCluster(t, 1)

	// The client asks for 100 topics, and disconnects during the third.
	request := &model.CreateTopics{Mutation: model.Mutation{TimeoutMillis: math.MaxInt32}}
	for i := range 100 {
		request.Topics = append(request.Topics, newTopic(fmt.Sprintf("t%d", i), 1, 1))
	}
	c.world.Fault = func(call *model.Call) *model.Result {
		if call.Purpose == "create_topic" && call.Ops[0].Path == model.TopicPath("t2") {
			c.world.Push(&model.ClientLeft{ID: 1})
		}
		return nil
	}
	c.sendAndRun(1, request)

	if created := len(slices.Collect(c.engine.View().Topics())); created < 3 || created > 4 {
		t.Errorf("got %d topics, want 3 or 4", created)
	}
	wantEqual(t, "response to the creation", c.response(1), nil)
	wantEqual(t, "running admin requests", len(c.engine.Asides()), 0)

	// Another client disconnects while its request only waits for the deletion to take effect.
	c.world.Fault = nil
	c.world.Respond = nil
	c.world.Push(&model.Asked{
		ID:   2,
		From: "client",
		Request: &model.DeleteTopics{
			Mutation: model.Mutation{TimeoutMillis: math.MaxInt32},
			Topics:   []model.TopicOrID{{Topic: "t0"}},
		},
	})
	for len(c.world.Alarms) == 0 {
		if s, _ := c.world.TakeStep(c.engine); s == nil {
			t.Fatal("the answer does not wait for the brokers")
		}
	}
	c.world.Push(&model.ClientLeft{ID: 2})
	c.run()
	wantEqual(t, "running timers", len(c.world.Alarms), 0)
	wantEqual(t, "response to the deletion", c.response(2), nil)
}

// queued is a controller with that many events in its queue.
func queued(t testing.TB, events int) *cluster {
	c := newCluster(t, 1)
	for id := range events {
		c.world.Push(&model.Asked{ID: uint64(id), Request: &model.ListPartitionReassignments{}})
	}
	return c
}

// An event must not cost more because many others wait behind it.
func TestLongQueueIsNotCopied(t *testing.T) {
	_, few := cost.Allocations(queued(t, 1000).run)
	_, many := cost.Allocations(queued(t, 10_000).run)
	if many > 20*few {
		t.Errorf("10,000 queued events allocate %d bytes, 1,000 only %d", many, few)
	}
}

func BenchmarkLongQueue(b *testing.B) {
	for _, events := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(events, " events"), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				c := queued(b, events)
				b.StartTimer()
				c.run()
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*events), "ns/event")
		})
	}
}
