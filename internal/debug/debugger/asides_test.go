package debugger_test

import (
	"fmt"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/model"
)

// counted counts the random numbers that the controller draws, and calls first at the first.
type counted struct {
	debugger.Environment
	draws int
	first func()
}

func (c *counted) Perform(s model.Step) model.Result {
	if _, draw := s.(*model.Draw); draw {
		if c.draws++; c.draws == 1 {
			c.first()
		}
	}
	return c.Environment.Perform(s)
}

// A request for thousands of topics must not keep inputs and commands waiting, nor the end
// of kstate.
func TestALongRequestLeavesRoomForOthers(t *testing.T) {
	const topics = 20_000
	o := newFakeCluster(0)
	options := o.sessionOptions()
	env := &counted{Environment: o}
	options.Env = env
	heard := make(chan int, 1)
	options.Recorded = []func(model.Record){func(r model.Record) {
		if _, remark := r.Input.(*model.Remarked); remark {
			heard <- env.draws
		}
	}}
	f := startSession(t, o, options)
	env.first = func() { f.Remark("meanwhile") }
	f.waitFor("the controller is up", isActiveAndIdle)
	q := &model.CreateTopics{}
	for i := range topics {
		q.Topics = append(q.Topics, model.NewTopic{Topic: fmt.Sprintf("not valid %d", i), Partitions: 1, ReplicationFactor: 1})
	}
	f.Input(&model.Asked{ID: 1, From: "client", Request: q})
	if after := <-heard; after > 1000 {
		t.Errorf("an input was taken after %d of %d topics", after, topics)
	}
}
