package debugger_test

import (
	"testing"
	"time"

	"kstate/model"
)

// list asks for the reassignments, and returns the answer if that comes at once.
func (r *rig) list() (answer *model.ListPartitionReassignmentsResponse) {
	r.change(func() { r.world.Replies = nil })
	inOrder(input(&model.Asked{ID: 99, Request: &model.ListPartitionReassignments{All: true}}))(r)
	r.change(func() {
		for _, reply := range r.world.Replies {
			answer, _ = reply.Response.(*model.ListPartitionReassignmentsResponse)
		}
	})
	return answer
}

func TestListingDuringAPause(t *testing.T) {
	late := model.TP("late", 0)
	startMove := inOrder(createLateTopic, startBroker(7), request(reassignmentRequest(model.ReassignmentTarget{TopicPartition: late, Target: []int32{7}})))
	isAnswered := func(r *rig) {
		before := look(r.t, r.session)
		time.Sleep(time.Second)
		if answer := r.list(); answer == nil || len(answer.Partitions) != 1 || answer.Partitions[0].TopicPartition != late {
			r.t.Fatalf("at %v, the answer is %+v", before.At, answer)
		}
		wantFrame("the same countdown and history", func(x *model.Frame) bool {
			return x.ContinuesAt == before.ContinuesAt && !x.ClientWaits && x.History.End() == before.History.End()
		})(r)
	}
	atEachStop := func(r *rig) {
		for look(r.t, r.session).At != nil {
			inOrder(isAnswered, stepBy(model.IOGrain))(r)
		}
	}
	waits := func(r *rig) {
		if answer := r.list(); answer != nil {
			r.t.Errorf("the answer is %+v", answer)
		}
	}
	isRefused := func(r *rig) {
		if answer := r.list(); answer == nil || answer.Error != model.ErrNotController {
			r.t.Errorf("the answer is %+v", answer)
		}
	}
	scripts{
		"at each stop of a deletion": {startMove, startSteppedDeletion, atEachStop, wantDeleted("t0"), isAnswered},
		"behind a reassignment":      {createLateTopic, startSteppedDeletion, reassignLate, waits},
		"during a drop":              {pauseBeforeLogErasure, blockCalls, abandonRequest, waits},
		"without ZooKeeper":          {pause, disconnect, waits},
		"on standby":                 {loseRole, pause, isRefused},
	}.run(t, model.ControlMode)
}
