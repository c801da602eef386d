package debugger

import (
	"context"

	"kstate/model"
)

// operatorAsk is set in the numbers of requests that the operator makes here. Those of a
// listener are never so high.
const operatorAsk = 1 << 63

// Ask sends the controller a request, as a client would, and waits for its answer. A paused controller answers
// when it has been stepped that far. The error is that of ctx.
func (s *Session) Ask(ctx context.Context, r model.Request) (model.Response, error) {
	answer := make(chan model.Response, 1)
	s.inLoop(func() {
		if election, ok := r.(*model.OperatorElects); ok {
			s.accept(model.TimedInput{At: s.opt.Clock(), Of: election})
			s.awaitsElection = answer
			return
		}
		s.ask(r)
		s.awaited[operatorAsk|s.asked] = answer
	})
	select {
	case response := <-answer:
		return response, nil
	case <-ctx.Done():
		return nil, ctx.Err()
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
	if answer, ok := s.awaited[r.RequestID]; ok {
		delete(s.awaited, r.RequestID)
		answer <- r.Response
		return
	}
	a, ok := r.Response.(*model.AlterPartitionReassignmentsResponse)
	if !ok || r.RequestID == s.leaders.request { // the end of a change of leaders says what was not done
		return
	}
	if a.Error != model.ErrNone {
		s.notice(model.Error, "the reassignment was refused: "+a.Error.String())
	}
	for _, p := range a.Partitions {
		what := "reassignment of " + p.TopicPartition.String()
		switch p.Error {
		case model.ErrNone:
			s.notice(model.Info, what+" has begun")
		case model.ErrInvalidReplicaAssignment: // Kafka's answer gives no reason
			s.notice(model.Error, what+" was refused: "+p.Error.String()+": the brokers that get a replica must be up")
		default:
			s.notice(model.Error, what+" was refused: "+p.Error.String())
		}
	}
}
