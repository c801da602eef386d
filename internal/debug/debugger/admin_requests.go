package debugger

import (
	"fmt"

	"kstate/model"
)

// operatorAsk is set in the numbers of requests that the operator makes here. Those of a
// listener are never so high.
const operatorAsk = 1 << 63

// adminTimeout is how long the controller may take for a topic request of the operator.
// Kafka: default.api.timeout.ms of the admin client is twice this.
const adminTimeout = 30_000

// asksItself tells whether a change of topics becomes a request to the controller, as from
// an admin client. In the lab, topics are changed from outside.
func (s *Session) asksItself(c model.Command) bool {
	if s.opt.Mode != model.ControlMode {
		return false
	}
	switch c.(type) {
	case model.CreateTopic, model.AddPartitions, model.DeleteTopic:
		return true
	}
	return false
}

// askFor sends the controller the request for a change of topics.
func (s *Session) askFor(c model.Command) {
	m := model.Mutation{From: "operator", TimeoutMillis: adminTimeout}
	switch c := c.(type) {
	case model.CreateTopic:
		t := model.NewTopic{Topic: c.Topic, Partitions: int32(c.Partitions), ReplicationFactor: int16(c.ReplicationFactor), Config: c.Config}
		if c.Assignment != nil {
			t.Partitions, t.ReplicationFactor, t.Assignment = -1, -1, map[int32][]int32{}
			for i, replicas := range c.Assignment {
				t.Assignment[int32(i)] = replicas
			}
		}
		s.ask(&model.CreateTopics{Mutation: m, Topics: []model.NewTopic{t}})
	case model.AddPartitions:
		s.ask(&model.CreatePartitions{Mutation: m, Topics: []model.GrownTopic{{Topic: c.Topic, Count: int32(c.Total)}}})
	case model.DeleteTopic:
		s.ask(&model.DeleteTopics{Mutation: m, Version: 5, Topics: []model.TopicOrID{{Topic: c.Topic}}})
	}
}

func (s *Session) ask(a model.Request) {
	s.asked++
	s.accept(model.TimedInput{At: s.opt.Clock(), Of: &model.Asked{ID: operatorAsk | s.asked, From: "operator", Request: a}})
}

// reassign sends the controller the request for a reassignment.
func (s *Session) reassign(c model.Reassign) {
	s.ask(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: c.TopicPartition, Target: c.Target, Cancel: c.Cancel}}})
}

// isOperators tells whether a step answers a request of the operator.
func isOperators(at model.Step) (*model.Reply, bool) {
	r, ok := at.(*model.Reply)
	return r, ok && r.RequestID&operatorAsk != 0
}

// answered shows the operator the controller's answer.
func (s *Session) answered(r *model.Reply) {
	if r.RequestID == s.leaders.request { // its end says what was not done
		return
	}
	switch a := r.Response.(type) {
	case *model.AlterPartitionReassignmentsResponse:
		if a.Error != model.ErrNone {
			s.notice(model.Error, "the reassignment was refused: "+a.Error.String())
		}
		for _, p := range a.Partitions {
			why := "" // Kafka's answer has none
			if p.Error == model.ErrInvalidReplicaAssignment {
				why = "the brokers that get a replica must be up"
			}
			s.outcome("reassignment of "+p.TopicPartition.String(), "has begun", p.Error, why)
		}
	case *model.CreateTopicsResponse:
		for _, t := range a.Topics {
			s.outcome("creation of topic "+t.Topic, "is done: "+model.Plural(int(t.Partitions), "partition")+" with a leader", t.Error, t.Message)
		}
	case *model.CreatePartitionsResponse:
		for _, t := range a.Topics {
			s.outcome("creation of partitions for topic "+t.Topic, "is done", t.Error, t.Message)
		}
	case *model.DeleteTopicsResponse:
		for _, t := range a.Topics {
			s.outcome("deletion of topic "+t.Topic, "has begun", t.Error, t.Message)
		}
	}
}

// outcome is a notice about one topic or partition. A request that timed out still runs.
func (s *Session) outcome(what, done string, e model.KafkaError, why string) {
	switch {
	case e == model.ErrNone:
		s.notice(model.Info, what+" "+done)
	case e == model.ErrRequestTimedOut:
		s.notice(model.Warn, what+fmt.Sprintf(" has not finished after %d s; still waiting", adminTimeout/1000))
	case why != "":
		s.notice(model.Error, what+" was refused: "+e.String()+": "+why)
	default:
		s.notice(model.Error, what+" was refused: "+e.String())
	}
}
