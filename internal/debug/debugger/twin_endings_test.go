package debugger_test

import (
	"slices"
	"strings"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

var controllerSessionExpiry = clusterChange{"the session expires", func(c *twinCluster) { c.world.Expire() }}

// ending is a way out of a pause.
type ending struct {
	name string
	run  func(*twin)
}

var endings = []ending{
	{"the step key", func(w *twin) {
		w.tookExtraSteps = true
		for f := w.frame(); isPausedAtStep(f); f = w.frame() {
			w.execute(keyFor(f, model.StepBy{Grain: model.EffectGrain, Position: f.Position}))
			w.wait(time.Second)
		}
	}},
	{"space", func(w *twin) {
		w.tookExtraSteps = true
		w.execute(keyFor(w.frame(), model.Continue{}))
	}},
	{"abandoning", (*twin).abandon},
	{"abandoning, and a second request", func(w *twin) {
		w.execute(model.DropStep{Abandon: w.random.IntN(2) == 0})
		w.wait(time.Second)
		w.requestSteppedDeletion(w.randomArgs().tp.Topic)
		w.stepRandomly()
		w.tookExtraSteps = true
	}},
	{"abandoning, while the session expires", func(w *twin) {
		w.loseRole(clusterChange{"the session expires at the next takeover", (*twinCluster).expireAtTakeover})
		w.execute(model.DropStep{Abandon: true})
	}},
	{"slow motion", func(w *twin) {
		w.tookExtraSteps = true
		w.execute(model.SetPace{Pace: 20})
		w.execute(keyFor(w.frame(), model.Continue{}))
	}},
	{"the timer", (*twin).walkAway},
	{"quitting", (*twin).quit},
	{"quitting in slow motion", func(w *twin) {
		w.execute(model.SetPace{Pace: 1})
		w.quit()
	}},
	{"a move of the controller", func(w *twin) { w.loseRole(znodeDeletion(model.ControllerPath)) }},
	{"a rival", func(w *twin) {
		w.loseRole(clusterChange{"a rival takes over", func(c *twinCluster) {
			c.store.Apply(0, server.Set(model.ControllerPath, model.EncodeController(1, 1, 1, -1), server.AnyVersion))
		}})
	}},
	{"an expired session", func(w *twin) {
		w.loseRole(clusterChange{"the session expires", func(c *twinCluster) { c.world.Expire() }})
	}},
}

// keyFor is the command that the screen sends for a key that lets the controller run.
func keyFor(f *model.Frame, c model.Command) model.Command {
	if f.Outdated != nil {
		return model.DropStep{Position: f.Position}
	}
	return c
}

func (w *twin) abandon() {
	r := w.frame().Request
	if r != nil && r.TooLate == "" && paused(w.frame()) {
		w.refuse(r)
	}
	w.execute(model.DropStep{Abandon: true, Prevent: true})
}

func (w *twin) walkAway() {
	if f := w.frame(); f.DropsStep && f.Request != nil && f.Request.LosesRecords && f.Request.InMemory {
		w.refuse(&model.HeldRequest{What: f.Request.What})
	}
}

// refuse notes what must not happen. It is about the twin's own request only if no other was made during the pause.
func (w *twin) refuse(r *model.HeldRequest) {
	w.trace = append(w.trace, "refused: "+r.What)
	w.abandoned = r
	isRejected := rejectsMove(w.frame().At)
	w.update(func() {
		isOnlyRequest := !slices.ContainsFunc(w.changesDuringPause, func(h clusterChange) bool {
			return strings.HasPrefix(h.text, "a client") || strings.HasPrefix(h.text, "/admin")
		})
		if !isOnlyRequest || w.hasOtherRequests {
			w.abandoned = nil
		}
		isWaiting := w.clientCall != nil && w.clientCall.response == nil && !isRejected
		w.clientMustBeRefused = isWaiting && strings.Contains(r.What, kindOf(w.clientCall.request))
	})
}

// rejectsMove reports whether a step answers that a reassignment is invalid. Its client still gets that answer.
func rejectsMove(step model.Step) bool {
	reply, replies := step.(*model.Reply)
	if !replies {
		return false
	}
	r, moves := reply.Response.(*model.AlterPartitionReassignmentsResponse)
	return moves && len(r.Partitions) == 1 && r.Partitions[0].Error == model.ErrInvalidReplicaAssignment
}

// kindOf is a word of model.HeldRequest.What, which has no typed kind. TestEachOracleOfTheTwinsCanFail needs each one.
func kindOf(r model.Request) string {
	switch r := r.(type) {
	case *model.ElectLeaders:
		return strings.ToLower(r.Type.String())
	case *model.DeleteTopics:
		return "deletion"
	}
	return "reassignment"
}

func (w *twin) quit() {
	_ = w.session.Resign(w.t.Context()) // it fails only if the test has ended
	w.session.stop()
	w.update(w.electSuccessor)
}

// loseRole excuses the partitions of brokers that have lost records: kstate can no longer take them out of the ISRs.
func (w *twin) loseRole(by clusterChange) {
	w.update(func() {
		clear(w.awaitingConsent) // the next controller completes them
		for _, tp := range w.partitions {
			hasLostTail := func(id int32) bool { return w.brokers[id].lostSession && w.brokers[id].lostRecords }
			if slices.ContainsFunc(w.assignment(tp).Replicas, hasLostTail) {
				w.exemptPartitions = append(w.exemptPartitions, tp)
			}
		}
	})
	w.apply(by)
}

func (c *twinCluster) expireAtTakeover() {
	c.world.Fault = func(call *model.Call) *model.Result {
		if call.Purpose != "take_over" {
			return nil
		}
		c.world.Fault = nil
		c.world.Expire()
		return &model.Result{Code: model.CodeSessionExpired}
	}
}
