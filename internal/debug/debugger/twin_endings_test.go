package debugger_test

import (
	"slices"
	"strings"
	"time"

	"kstate/model"
)

// This file has the ways in which the pause of the twin test can end (see twin_test.go). Each seed is run
// with all of them. To drop a step is to start a new controller epoch instead of taking it. To abandon a
// request is to drop its pending step and also undo what it has done so far.

type ending struct {
	name string
	run  func(*twin)
}

var endings = []ending{
	{"stepping", (*twin).stepUntilIdle},
	{"resuming", (*twin).resume},
	{"abandoning", (*twin).abandon},
	{"abandoning, and a second request", (*twin).dropStepAndDeleteTopic},
	{"abandoning, while the session expires", (*twin).abandonWhileSessionExpires},
	{"slow motion", (*twin).resumeInSlowMotion},
	{"the timer", (*twin).walkAway},
	{"quitting", (*twin).quit},
	{"quitting in slow motion", (*twin).quitInSlowMotion},
	{"deletion of /controller", func(tw *twin) { tw.loseRole(znodeDeletion(model.ControllerPath)) }},
	{"a rival", func(tw *twin) { tw.loseRole(rivalTakeover) }},
	{"an expired session", func(tw *twin) { tw.loseRole(controllerSessionExpiry) }},
}

// Speeds of slow motion, in transitions per second.
const (
	crawlingPace = 1
)

// The operator lets the controller go on.

func (tw *twin) stepUntilIdle() {
	tw.ranPastCrashPoint = true
	for screen := tw.frame(); isPausedAtStep(screen); screen = tw.frame() {
		tw.executeOrDrop(screen, model.StepBy{Grain: model.EffectGrain, Position: screen.Position})
		tw.wait(time.Second)
	}
}

func (tw *twin) resume() {
	tw.ranPastCrashPoint = true
	tw.executeOrDrop(tw.frame(), model.Continue{})
}

func (tw *twin) resumeInSlowMotion() {
	tw.execute(model.SetPace{Pace: briskPace})
	tw.resume()
}

// executeOrDrop executes c, unless screen shows an outdated step. The dashboard then drops that step instead.
func (tw *twin) executeOrDrop(screen *model.Frame, c model.Command) {
	if screen.Outdated != nil {
		c = model.DropStep{Position: screen.Position}
	}
	tw.execute(c)
}

// The operator abandons the request, or leaves.

func (tw *twin) abandon() {
	screen := tw.frame()
	offersToAbandon := isPaused(screen) && screen.Request != nil && screen.Request.TooLate == ""
	if offersToAbandon {
		tw.expectAbandoned(screen.Request)
	}
	tw.execute(model.DropStep{Abandon: true, Prevent: true})
}

func (tw *twin) dropStepAndDeleteTopic() {
	tw.execute(model.DropStep{Abandon: tw.coinFlip()})
	tw.wait(time.Second)
	tw.deleteTopicAsOperator(tw.randomArgs().tp.Topic)
	tw.stepRandomly()
	tw.ranPastCrashPoint = true
}

func (tw *twin) abandonWhileSessionExpires() {
	tw.loseRole(sessionExpiryAtNextTakeover)
	tw.execute(model.DropStep{Abandon: true})
}

// walkAway gives no command. The timer must then discard an election that could lose records.
func (tw *twin) walkAway() {
	screen := tw.frame()
	request := screen.Request
	isUnwrittenLossyRequest := request != nil && request.LosesRecords && request.InMemory
	if screen.DropsStep && isUnwrittenLossyRequest {
		tw.expectAbandoned(&model.HeldRequest{What: request.What})
	}
}

func (tw *twin) quit() {
	_ = tw.session.Resign(tw.t.Context()) // it fails only if the test has ended
	tw.crashController()
}

func (tw *twin) quitInSlowMotion() {
	tw.execute(model.SetPace{Pace: crawlingPace})
	tw.quit()
}

// expectAbandoned records, for brokenPromises, that a request must not be carried out.
func (tw *twin) expectAbandoned(request *model.HeldRequest) {
	tw.tracef("abandoned: %s", request.What)
	isAnsweredAlready := rejectsReassignment(tw.frame().At)

	tw.withLock(func() {
		// Another request could legitimately have the same effect as the abandoned one.
		if tw.operation.hasSeveralRequests || slices.ContainsFunc(tw.changesDuringPause, touchesRequests) {
			return
		}
		tw.abandoned = request

		call := tw.clientCall
		isClientWaiting := call != nil && call.response == nil
		if isClientWaiting && !isAnsweredAlready {
			tw.clientMustBeRefused = strings.Contains(request.What, keywordOf(call.request))
		}
	})
}

// touchesRequests reports whether a change is a client's request, or creates or deletes a znode under /admin.
func touchesRequests(change clusterChange) bool {
	return strings.HasPrefix(change.text, "a client") || strings.HasPrefix(change.text, "/admin")
}

// rejectsReassignment reports whether step responds that a reassignment is invalid. The client gets that
// response even if the request is abandoned.
func rejectsReassignment(step model.Step) bool {
	reply, ok := step.(*model.Reply)
	if !ok {
		return false
	}
	response, ok := reply.Response.(*model.AlterPartitionReassignmentsResponse)
	return ok && len(response.Partitions) == 1 && response.Partitions[0].Error == model.ErrInvalidReplicaAssignment
}

// keywordOf returns the word by which model.HeldRequest.What describes a request, since HeldRequest has no
// typed kind. If the wording changes, TestEachOracleOfTheTwinsCanFail fails.
func keywordOf(request model.Request) string {
	switch r := request.(type) {
	case *model.ElectLeaders:
		return strings.ToLower(r.Type.String())
	case *model.DeleteTopics:
		return "deletion"
	default:
		return "reassignment"
	}
}

// kstate loses the controller role.

// loseRole applies a change that ends kstate's epoch, and relaxes the checks that it can then no longer meet.
func (tw *twin) loseRole(cause clusterChange) {
	tw.withLock(func() {
		// The next controller finishes any stepped deletion without asking.
		clear(tw.operator.awaitingConsent)

		// kstate can no longer remove a broker that has lost records from the ISRs.
		hasLostRecords := func(id int32) bool { return tw.brokers[id].lostSession && tw.brokers[id].lostRecords }
		for _, tp := range tw.partitions {
			if slices.ContainsFunc(tw.assignment(tp).Replicas, hasLostRecords) {
				tw.unprotectedPartitions = append(tw.unprotectedPartitions, tp)
			}
		}
	})
	tw.apply(cause)
}
