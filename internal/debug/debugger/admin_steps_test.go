package debugger_test

import (
	"fmt"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/history"
)

// A topicIDCounter tracks the progress of a CreateTopics request. The controller takes one Draw step, a
// request for random bytes, for each topic's ID.
type topicIDCounter struct {
	debugger.Environment
	count   int
	onFirst func()
}

func (c *topicIDCounter) Perform(step model.Step) model.Result {
	if _, isDraw := step.(*model.Draw); isDraw {
		c.count++
		if c.count == 1 {
			c.onFirst()
		}
	}
	return c.Environment.Perform(step)
}

// A request for thousands of topics must not hold up inputs, commands or kstate's shutdown. The test
// sends an input, a remark, as soon as the request has begun, and sees how far the request gets before
// the session records it.
func TestLongAdminRequestDoesNotStarveInputs(t *testing.T) {
	const (
		topics     = 20_000
		wantWithin = 1000
	)
	cluster := newFakeCluster(0)
	topicIDs := &topicIDCounter{Environment: cluster}
	topicsBeforeRemark := make(chan int, 1)
	options := cluster.sessionOptions()
	options.Env = topicIDs
	options.Recorded = append(options.Recorded, func(r history.Record) {
		if _, isRemark := r.Input.(*model.Remarked); isRemark {
			topicsBeforeRemark <- topicIDs.count
		}
	})
	session := startSession(t, cluster, options)
	topicIDs.onFirst = func() { session.Remark("meanwhile") }
	session.waitUntilActive()

	// The names are invalid, so no topic is actually created.
	create := &model.CreateTopics{}
	for i := range topics {
		name := fmt.Sprintf("not valid %d", i)
		create.Topics = append(create.Topics, model.NewTopic{Topic: name, Partitions: 1, ReplicationFactor: 1})
	}
	session.Input(&model.Asked{ID: 1, From: "client", Request: create})

	if got := <-topicsBeforeRemark; got > wantWithin {
		t.Errorf("the input was handled after %d of %d topics, want at most %d", got, topics, wantWithin)
	}
}
