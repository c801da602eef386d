package labtest

import (
	"fmt"
	"slices"

	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// These methods of Lab (see labtest.go) wait for common states of the controller, or cause them. Those
// that return a frame return one that shows the state.

// Idle reports whether the controller has nothing to do.
func Idle(f *frame.Frame) bool {
	return f.PendingStep == nil && f.QueueLen == 0 && f.Run != frame.Waiting
}

// AwaitSettled waits until the controller has handled everything that happened before the call, is active
// and idle, and has a response to each of its requests.
func (l *Lab) AwaitSettled() frame.Frame {
	l.T.Helper()
	var position uint64
	wait.For(l.T, "the controller has settled", func() bool {
		shown, err := l.Flush(l.T.Context())
		// The controller's own writes cause notifications. They have all arrived if it has taken no
		// step since the previous flush.
		unchanged := shown.Position == position
		position = shown.Position
		return err == nil && unchanged && isSettled(&shown)
	})
	return l.Await("the controller has settled", func(f *frame.Frame) bool {
		return f.Position >= position && isSettled(f)
	})
}

func isSettled(f *frame.Frame) bool {
	unanswered := slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Depth > 0 })
	return Idle(f) && f.Controller.Self && !unanswered
}

// AwaitOnline waits until this many partitions and replicas are online.
func (l *Lab) AwaitOnline(partitions, replicas int) frame.Frame {
	l.T.Helper()
	what := fmt.Sprintf("%d partitions and %d replicas are online", partitions, replicas)
	return l.Await(what, func(f *frame.Frame) bool {
		return Idle(f) &&
			f.View.PartitionCounts[model.OnlinePartition] == partitions &&
			f.View.ReplicaCounts[model.OnlineReplica] == replicas
	})
}

// AwaitDefaultTopics waits until the default topics, with 6 partitions and 15 replicas, are online and the controller
// has settled.
func (l *Lab) AwaitDefaultTopics() frame.Frame {
	l.T.Helper()
	l.AwaitOnline(6, 15)
	return l.AwaitSettled()
}

// KillAndExpire kills a broker, expires its session at once, and waits until the controller has handled that.
func (l *Lab) KillAndExpire(id int32) frame.Frame {
	l.T.Helper()
	session := l.Cluster().Cluster().Broker(id).SessionID()
	l.Do(command.KillBroker{Broker: id})
	l.Cluster().Store().Expire(session)
	return l.Await(fmt.Sprintf("broker %d is gone", id), func(f *frame.Frame) bool {
		return f.View.Broker(id) == nil && Idle(f)
	})
}

// RestartBroker starts a broker, and waits until the controller has noticed it and settled.
func (l *Lab) RestartBroker(id int32) frame.Frame {
	l.T.Helper()
	l.Do(command.StartBroker{Broker: id})
	l.Await(fmt.Sprintf("broker %d is back", id), func(f *frame.Frame) bool {
		return f.View.Broker(id) != nil && Idle(f)
	})
	return l.AwaitSettled()
}

// Step lets the controller take a step of the given size, and waits until it is paused again.
func (l *Lab) Step(grain model.Grain) frame.Frame {
	l.T.Helper()
	from := l.Frame().Position
	l.Session().Submit(command.WithoutReply(command.StepBy{Grain: grain, Position: from}))
	return l.Await("the step is taken", func(f *frame.Frame) bool { return f.Run == frame.Paused && f.Position > from })
}

// AwaitPendingStep waits until the controller is paused before a step.
func (l *Lab) AwaitPendingStep() frame.Frame {
	l.T.Helper()
	return l.Await("a step is pending", func(f *frame.Frame) bool {
		return f.Run == frame.Paused && f.PendingStep != nil
	})
}

// Pause pauses the controller.
func (l *Lab) Pause() {
	l.T.Helper()
	l.Session().Submit(command.WithoutReply(command.Pause{}))
	l.Await("it is paused", func(f *frame.Frame) bool { return f.Run == frame.Paused })
}

// Continue lets the controller run again.
func (l *Lab) Continue() {
	l.T.Helper()
	l.Session().Submit(command.WithoutReply(command.Continue{}))
	l.Await("it runs", func(f *frame.Frame) bool { return f.Run != frame.Paused })
}
