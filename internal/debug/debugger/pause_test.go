package debugger_test

import (
	"testing"
	"time"

	"kstate/model"
)

func TestWhereAStepEnds(t *testing.T) {
	scripts{
		"a broker's answer continues a step that has emptied the queue": {
			pause, input(&model.WatchFired{Kind: model.NodeChildrenChanged, Path: model.TopicsPath}), stepBy(model.PhaseGrain),
			input(&model.Responded{Request: &model.UpdateMetadataRequest{}}), wantPauseReason("")},
		"a step from an effect takes the whole phase": {
			breakAt("state=NewReplica broker=0"), createLateTopic, stepBy(model.EffectGrain), wantAtStep("call create")},
		"a step from a log line stops before the next effect": {
			pause, createLateTopic, func(r *rig) {
				for x := look(r.t, r.session); x.At != nil; x = look(r.t, r.session) {
					if (&model.Record{Step: x.At}).IsEffect() {
						inOrder(stepBy(model.IOGrain))(r)
						continue
					}
					inOrder(stepBy(model.EffectGrain))(r)
					history := look(r.t, r.session).History
					for i := x.History.N; i < history.N; i++ {
						if history.At(i).IsEffect() {
							r.t.Fatalf("the step from %v has also taken %v", x.At, history.At(i).Step)
						}
					}
				}
			}},
		"slow motion does not delay a step":             {startSlowMotion, pause, createLateTopic, stepBy(model.EventGrain), wantPausedAtStep},
		"slow motion delays only transitions":           {startSlowMotion, createLateTopic, wantAtStep("move partition")},
		"a breakpoint leaves an earlier pause as it is": {pause, breakAt("begin"), createLateTopic, wantPauseReason("paused on request")},
		"a breakpoint stops once at a step": {
			breakAt("event=TopicChange begin"), createLateTopic, wantPausedAtStep, command(model.Continue{}), wantRunning},
	}.run(t, model.ControlMode)
}

func TestWhatEndsAPause(t *testing.T) {
	almost := sleep(pauseLimit - time.Second)
	wantUrgent := func(reason string) action {
		return wantFrame("the urgent reason "+reason, func(x *model.Frame) bool { return x.Urgent == reason })
	}
	scripts{
		"an idle pause has no limit":         {pause, sleep(2 * pauseLimit), wantPauseReason("paused on request")},
		"waiting for ZooKeeper has no limit": {blockCalls, createLateTopic, pause, wantNoLimit},
		"the limit goes with the pause":      {pause, createLateTopic, command(model.Continue{}), wantNoLimit},
		"other commands give no time":        {pause, createLateTopic, almost, pause, sleep(2 * time.Second), wantRunning},
		"the limit disables breakpoints":     {breakAt("topic=late"), createLateTopic, almost, wantPausedAtStep, sleep(2 * time.Second), wantRunning},
		"the limit ends slow motion":         {startSlowMotion, pause, createLateTopic, sleep(pauseLimit + time.Second), wantRunning},
		"a leader that changes its registration has not died": {
			pause, input(&model.WatchFired{Kind: model.NodeDataChanged, Path: model.BrokerIDPath(0)}), wantPausedAtStep},
		"a leader's death ends an unfinished step": {pause, stepBy(model.EventGrain), killLeader, wantRunning},
		"a leader's death without a pause ends none": {
			killLeader, wantFrame("no resumption", func(x *model.Frame) bool { return x.ContinuedAt == 0 })},
		"a new topic is urgent":       {pause, createLateTopic, wantUrgent("a new topic is waiting for its first leader")},
		"a lost connection is urgent": {pause, disconnect, wantUrgent("ZooKeeper is unreachable")},
		"slow motion can be urgent":   {startSlowMotion, disconnect, wantUrgent("ZooKeeper is unreachable")},
	}.run(t, model.ControlMode)
	scripts{
		"nothing is urgent in a lab": {pause, createLateTopic, wantUrgent("")},
	}.run(t, model.LabMode)
}

func TestStandbyIsNeverPaused(t *testing.T) {
	wantPausedAgain := inOrder(wantPauseReason("paused after the takeover"), wantFrame("an idle controller", isActiveAndIdle))
	unanswered := setChannels(model.Channel{Broker: 1, Connected: true, Depth: 1})
	touchController := func(kind model.WatchKind) action {
		return input(&model.WatchFired{Kind: kind, Path: model.ControllerPath})
	}
	scripts{
		"losing the role ends a pause":           {pause, loseRole, wantRunning, regainRole, wantRunning},
		"an expired session ends a pause":        {pause, expireSession, wantRunning},
		"a pause on standby is postponed":        {loseRole, pause, wantRunning, regainRole, wantPausedAgain},
		"continuing cancels a postponed pause":   {loseRole, pause, command(model.Continue{}), regainRole, wantRunning},
		"a postponed pause happens once":         {pause, expireSession, pause, stepBy(model.EventGrain), wantPauseReason("")},
		"the creation of /controller is no loss": {pause, touchController(model.NodeCreated), wantPausedAtStep},
		"the pause waits for a slow takeover": {
			loseRole, startSlowMotion, pause, regainRole, wantFrame("no pause yet", func(x *model.Frame) bool { return !paused(x) })},
		"the pause waits three seconds for the brokers, at each takeover": {
			unanswered, loseRole, pause, regainRole, sleep(2 * time.Second), wantRunning, sleep(2 * time.Second), wantPausedAgain,
			loseRole, pause, regainRole, wantRunning},
		"a deposed controller is not slowed down": {loseRole, startSlowMotion, createLateTopic, wantRunning},
		"losing the role ends slow motion":        {startSlowMotion, loseRole, wantFrame("full speed", func(x *model.Frame) bool { return x.Pace == 0 })},
		"a deposed controller has no time limit":  {blockCalls, loseRole, startSlowMotion, wantNoLimit},
		"a deposed controller ignores a leader's death": {
			blockCalls, loseRole, startSlowMotion, killLeader, wantFrame("slow motion", func(x *model.Frame) bool { return x.Pace == 1 })},
	}.run(t, model.ControlMode)
}
