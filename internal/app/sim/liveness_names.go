package sim

import (
	"kstate/internal/diagnose/whatif/world"
	"kstate/model"
)

// checkFreeNames checks that every topic which ZooKeeper does not have can be created. It asks a fork of the controller
// to validate the request, so the story stays as it is.
func (s *Sim) checkFreeNames(c *controller, add func(topic, format string, args ...any)) {
	request := &model.CreateTopics{ValidateOnly: true}
	for _, name := range s.operator.names {
		if !s.hasZnode(model.TopicPath(name)) {
			request.Topics = append(request.Topics, model.NewTopic{Topic: name, Partitions: 1, ReplicationFactor: 1})
		}
	}
	store, err := s.copyTree()
	if err != nil {
		add("", "LIVE8: %v", err)
		return
	}
	fork := c.eng.Fork()
	defer fork.Close()
	copied := world.New(world.Options{Store: store})
	copied.Push(&model.Asked{ID: s.lastRequestID + 1, Request: request})
	for len(copied.Replies) == 0 {
		if step, _ := copied.TakeStep(fork); step == nil {
			add("", "LIVE8: a request to create topics gets no response")
			return
		}
	}
	for _, t := range copied.Replies[0].Response.(*model.CreateTopicsResponse).Topics {
		if t.Error != model.ErrNone {
			add(t.Topic, "LIVE8: ZooKeeper does not have %s, but creating it fails with %s", t.Topic, t.Error)
		}
	}
}
