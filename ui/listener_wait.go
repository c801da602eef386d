package ui

import "kstate/model/frame"

// A listenerWait notices that brokers may be unable to reach kstate while it is their controller. They
// connect to its listener only when they need the controller, for example to change an ISR. Silence is
// therefore suspicious only while partitions are under-replicated although all brokers are up.
type listenerWait struct {
	since int64 // when kstate began to expect a connection, in Unix milliseconds; 0 while it expects none
}

// listenerPatienceMillis is how long ISRs may stay shrunk, with no broker contacting kstate, before
// the screen suggests that kstate's listener is unreachable. After an ordinary restart, a follower
// must first catch up, and only then does its leader connect.
const listenerPatienceMillis = 60_000

func (w *listenerWait) isWaiting() bool { return w.since != 0 }

// update starts or ends the wait, according to the real cluster's latest frame.
func (w *listenerWait) update(live *frame.Frame) {
	problems := live.Attention
	isrsShouldExpand := problems != nil && problems.UnderReplicated > 0 && problems.BrokersDown == 0

	switch {
	case !isrsShouldExpand || !live.Controller.Self:
		*w = listenerWait{}
	case !w.isWaiting():
		w.since = live.Now
	}
}

// idleText returns the status of an idle controller, which warns if brokers should have reached it by now.
func (w *listenerWait) idleText(f *frame.Frame) span {
	if len(f.ReachedBy) == 0 && w.isWaiting() && f.Now-w.since >= listenerPatienceMillis {
		return span{warn, "no broker has reached kstate's listener; quit if ISRs don't expand"}
	}
	return span{faint, "idle"}
}
