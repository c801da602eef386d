package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/lab/script"
	"kstate/internal/query"
	"kstate/model"
	"kstate/zkwatch"
)

// nextIs waits until the screen has a badge, and is before a record with some text.
func nextIs(badge, text string) string { return "before " + badge + " " + text }

func TestADeletionByPhasesAndBack(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "phases", deadBrokerScenario)
	o.play("idle|space|~PAUSED|D|'orders|enter|y|before PAUSED begin")
	phases := []string{"-> OfflinePartition", "-> NonExistentPartition", "DeletionIneligible", "call set /brokers/topics/orders/partitions/0/state", "-> ReplicaDeletionStarted", "-> ReplicaDeletionSuccessful"}
	for _, phase := range phases {
		o.play(":next phase|" + nextIs("PAUSED", phase))
	}
	for _, phase := range slices.Backward(phases[:5]) {
		o.play(":last phase|" + nextIs("PAST", phase))
	}
	if o.frame.View.PartitionCounts[model.OnlinePartition] != 3 {
		t.Errorf("before the first phase: %v", o.frame.View.PartitionCounts)
	}
	for _, x := range [][2]string{{":next transition", "orders-1 Online"}, {":last transition", "orders-0 Online"}, {":last batch", "open batch"}, {":last note", "log "}, {":last event", "begin TopicDeletion"}, {":next call", "call children"},
		{":last call", "begin"}, {":next note", "brought the topics|:last note|~ PAST"}} {
		o.play(x[0] + "|" + nextIs("PAST", x[1]))
	}
	o.play("K|~you are viewing the history|.|" + nextIs("PAUSED", "Successful") + "|:last phase|" + nextIs("PAST", "Started") + "|[|" + nextIs("PAST", "call set") + "|]|" + nextIs("PAST", "Started"))
	o.play("enter|~Call stack.*TopicDeletionManager.*ZkReplicaStateMachine|esc")
	o.play("L|~COPY|" + nextIs("PAUSED", "orders-0@1 OfflineReplica -> ReplicaDeletionStarted") + "|space|S|'3|y|~orders was " +
		"deleted|=|~deleted since +0 replicas +9 replicas.*broker 3 +down +up.*orders +is being deleted: stuck +does not exist|esc")
	o.play("L|~ PAST |+|~20 transitions|space|" + nextIs("PAUSED", "Successful") + "|-|~PAUSED 20/s|space|~RUNNING 20/s")
}

func TestTheLogMovesTheWholeScreen(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "log", deadBrokerScenario)
	o.play("~1 broker down|v|/|'killed|enter|g|~ago.*0 offline.* PAST |>Partitions|G|enter|~│ leader +3 +=")
	o.onCommand(model.DeleteTopic{Topic: "orders"}) // as from a dialog that was open already
	o.play("~nothing was done because you are viewing the history")
	l.Session().Do(model.StartBroker{Broker: 3})
	o.waitFor("that the controller goes on", func() bool { return o.frame.Past.Present.View.IsLive(3) })
	o.play(".|~RUNNING.*|~│ leader +.1 [^≠\n]* =\n")
	if o.frame.View.IsQueued("orders") {
		t.Error("a command from the past has reached the cluster")
	}
}

func TestBreakpointsFromWhereOneLooks(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "stops", deadBrokerScenario)
	o.play(`4|z|down|down|z|*|~from=NonExistentPartition state=NewPartition|down|enter|~\*1|C|'late|tab|'4|~leaders per broker: 2; replicas: 2.*layout: 0→|enter|y|` + nextIs("PAUSED", "late-0") + "|N|~stopped at breakpoint 1|esc")
	o.play(`esc|*|G|~1 on .*1 hit|enter|~1 off|g|e|'finding:deletion-blocked topic=orders|enter|~\*1|space|~RUNNING|D|'orders|enter|y|~PAUSED|N|~stopped at breakpoint 2|esc|*|G|d`)
	o.waitFor("one breakpoint", func() bool { return len(o.frame.Breakpoints) == 1 })
}

// What the user's documents want to see of a batch and of an election.
func TestBatchesAndElectionsSayWhy(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", "brokers 2\ntopic a assignment 1,2\ntopic b assignment 1 config unclean.leader.election.enable=true\nstart:\n wait idle\n pause\n kill broker 1\n until \"open batch PartitionStateMachine -> Online\"\n")
	o.resize(100, 40)
	o.play(`4|before PAUSED open batch|enter|~initialize \(0\).*online replica in the ISR \(1\).*a-0.*only uncleanly \(1\).*b-0.*PartitionStateMachine.*triggerOnline`)
	o.play("esc|:next note|before PAUSED elect b-0")
	open(newStepDetail)(o.dashboard)
	o.play("~elect b-0.*enable=true, set for the topic|esc|:next note|before PAUSED elect a-0")
	open(newStepDetail)(o.dashboard)
	o.play("~elect a-0.*config is not read|esc|v|/|'controllerId|enter|~ReplicaStateMachine controllerId=1000.*PartitionStateMachine controllerId=1000|esc|8|~unclean elections +0")
}

func TestAnObserversScreenStopsAtABreakpoint(t *testing.T) {
	t.Parallel()
	_, live := startScenario(t, "live", deadBrokerScenario)
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	err = app.Observe(t.Context(), app.ObserveOptions{Conn: conn, Time: app.TimeOptions{HistoryBytes: 1 << 20}}, func(s app.Screen) error {
		o := newOperator(t, s)
		o.play(`~1 broker down|3|*|down|enter|~\*1`)
		live.Session().Do(model.StartBroker{Broker: 3})
		o.play(nextIs("PAST", "/brokers/ids/3") + "|~1 broker down|:next call|~3 +up")
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// When did a partition lose its leader, who wrote it, and how was the cluster a second before?
func TestAReplayOfZooKeepersData(t *testing.T) {
	o := startReplay(t, "2026-12-17T14:25:25Z")
	o.play("~14:25:25.000.*2 offline.*tested on a copy")
	text := o.text()
	o.resize(160, 50)
	checkGolden(t, "replay", text+"\n"+o.text())
	o.play("v|/|'partition=unclean-0 none write|enter|g|" + nextIs("PAST", "broker 1: unclean-0: leader 2 -> none") + "|@|'-1s|enter|~14:25:19.133.*1 broker down")
	o.play(`1|*|'finding=deletion-blocked|enter|~\*1|[|~1 deletion blocked.*stopped at breakpoint 1`)
	o.click(9, 47)
	o.play("~14:24:13")
}

func TestACopySaysThatTheRealControllerIsHeld(t *testing.T) {
	f := labFrame()
	f.Original = labFrame()
	f.Original.Mode, f.Original.Run = model.ControlMode, model.Paused
	checkContains(t, "a copy", newScreen(f, 80, 24).pressKeys("ctrl+c").text(), "the real controller is paused", "it will resign")
}

func TestACopyPausesBeforeTheSameStep(t *testing.T) {
	t.Parallel()
	const unbalanced = "kill broker 1\n expect eventually broker 1 down\n start broker 1\n expect eventually isr orders-0 1,2,3\n"
	orders := []model.TopicPartition{model.TP("orders", 0)}
	for name, c := range map[string]struct {
		before string
		cause  model.Command
		step   model.Pattern
	}{
		"the end of a deletion": {"", model.DeleteTopic{Topic: "orders"}, "orders-1@2 *NonExistentReplica"},
		"a shutdown":            {"", model.ShutDownBroker{Broker: 1}, "elect orders-0"},
		"a move":                {"", model.Reassign{TopicPartition: orders[0], Target: []int32{2, 3}}, "orders-0@1 *OfflineReplica"},
		"an election":           {unbalanced, model.RunElection{Strategy: model.PreferredStrategy}, "elect orders-0"},
		"an election by znode":  {unbalanced, model.WriteZnode{Path: model.PreferredReplicaElectionPath, Data: model.EncodeIsrChange(orders)}, "elect orders-0"},
	} {
		t.Run(name, func(t *testing.T) {
			o, _ := startScenario(t, "copy", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n"+c.before+"wait idle\n")
			o.onCommand(model.RunUntil{Step: c.step})
			o.onCommand(c.cause)
			o.play("~PAUSED|L|~COPY.*paused before the same step|=|~are the same")
			if !c.step.In(o.frame.At.String()) {
				t.Errorf("it is before %v", o.frame.At)
			}
		})
	}
}

// A copy in which the trouble is gone by itself would make any remedy look good.
func TestACopyHasTheFailuresOfTheBrokers(t *testing.T) {
	t.Parallel()
	for failure, shown := range map[model.Command]string{
		model.SetBehavior{Broker: 3, Behavior: model.Silent}: "broker 3 is not responding to the controller",
		model.FailLogDir{Broker: 3}:                          "log directory on broker 3 has failed",
	} {
		o, _ := startScenario(t, "failed", "brokers 3\nbroker 3 dirs 2\ntopic orders 3x3\nstart:\n wait idle\n")
		o.onCommand(failure)
		hangs := func() bool {
			return o.frame.At == nil && o.frame.View.ReplicaCounts[model.ReplicaDeletionSuccessful] >= 6
		}
		o.play("~" + shown + "|D|'orders|enter|y|1")
		o.waitFor("the deletion", hangs)
		o.play("L|~COPY.*" + shown)
		o.waitFor("the deletion in the copy", hangs)
		o.onCommand(model.HealBroker{Broker: 3})
		o.onCommand(model.Sequence{Commands: []model.Command{model.RepairLogDirs{Broker: 3}, model.RestartBroker{Broker: 3}}})
		o.play("~0 topics|=|~is being deleted +does not exist")
	}
}

func TestAReplaySaysWhatItLacks(t *testing.T) {
	o := startReplay(t, "")
	o.play("~REPLAY")
	o.frame.Doubts, o.frame.Past.NoZnodes = 1, true
	checkContains(t, "damaged logs", o.pressKeys("L").text(), "INCOMPLETE", "no znodes to copy")
}

func TestACopyIsStuckAsItsOriginalIs(t *testing.T) {
	t.Parallel()
	const deleting = "kill broker 3\n expect eventually broker 3 down\n delete topic orders\n expect eventually replica orders-0@1 ReplicaDeletionSuccessful\n wait idle\n"
	for name, c := range map[string][2]string{
		"a deletion":                 {deleting, "1 deletion blocked"},
		"without its marker":         {deleting + "delete znode /admin/delete_topics/orders", "1 offline"},
		"a move to a cut-off broker": {"cut broker 4 from controller\n reassign orders-0 to 1,2,4\n expect eventually replica orders-0@4 New", "broker 4 is cut off"},
		"at the end of an event":     {"pause\n delete topic orders\n until \"end TopicDeletion\"", "PAUSED"},
		"with a broker just killed":  {"kill broker 3\n pause\n delete topic orders\n until \"move replica\"", "1 broker down"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, _ := startScenario(t, "stuck", "brokers 4\nbury 3s\ntopic orders assignment 1,2,3\nstart:\n wait idle\n"+c[0]+"\n")
			o.play("L|~COPY.*" + c[1])
			o.waitFor("the same states", func() bool { return o.frame.View.ReplicaCounts == o.frame.Original.View.ReplicaCounts })
		})
	}
}

func TestACopyThatNoControllerCanTakeOver(t *testing.T) {
	o, live := startScenario(t, "bad", "brokers 2\ntopic orders 1x2\nstart:\n wait idle\n write znode /brokers/topics/orders/partitions/0/state {}\n")
	o.play("L|~COPY|N|~with simulated brokers; press =") // its own controller needs no takeover
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	err = app.Observe(t.Context(), app.ObserveOptions{Conn: conn}, func(s app.Screen) error {
		newOperator(t, s).play("~1 topic|L|~COPY|N|~cannot take over")
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

func TestACopyHasTheFaultsOnTheScreen(t *testing.T) {
	o, _ := startScenario(t, "held", "brokers 2\ntopic orders 1x2\nstart:\n wait idle\n fault StopReplica answered by broker 2 held\n fault delete /admin/delete_topics/orders fence fails\n delete topic orders\n")
	o.waitFor("the held answer", func() bool { return len(o.frame.Held) == 1 })
	o.play("L|~COPY")
	if len(o.frame.Held) != 1 || !o.frame.View.IsQueued("orders") {
		t.Errorf("held: %v", o.frame.Held)
	}
	o.onCommand(model.ClearFault{ID: 1})
	o.waitFor("the second fault", func() bool { return o.frame.View.Epoch == 2 || o.frame.Faults[len(o.frame.Faults)-1].Hit == 1 })
}

func TestAChangeOfAnISRIsAnsweredDifferently(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "isr", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n kill broker 2\n expect eventually broker 2 down\n start broker 2\n expect eventually isr orders-0 1,2\n wait idle\n")
	n := o.frame.History.End() - 1
	for !(query.Record{Record: o.frame.History.Record(n)}).Writes() {
		n--
	}
	o.onCommand(model.LookAt{Record: n})
	o.play("~ PAST |L|~COPY.*paused before the same step|F|~BADVERSION")
	o.play("y|space|~RUNNING|=|~orders-0")
	o.waitFor("the refusal", func() bool { return o.frame.At == nil && len(o.frame.Faults) == 1 && o.frame.Faults[0].Hit == 1 })
	if isr := o.frame.View.Leadership(model.TP("orders", 0)).ISR; len(isr) != 1 {
		t.Errorf("the ISR is %v", isr)
	}
}

func TestLongNamesLeaveRoomForWhatHappened(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "long", strings.Replace(deadBrokerScenario, "orders", "payments-very-long-topic-name-for-eu-central-production-v2", 1))
	o.play(`5|~now leads\s+\S+production-v2-2,\s+3\s+replicas\s+went\s+offline|4|space|~PAUSED|u|~Took replica \S*…\S*v2-2 on broker 3 offline|2|o|~Go to a name.*payments|enter|>Partitions`)
	// The order of the rows depends on whether the findings have arrived, so the filter chooses one.
	o.play(`/|'v2-0|enter|w|~Why[^\n]*v2-0`)
}

func TestKeysThatChangeNothingSayWhy(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "keys", deadBrokerScenario)
	o.play(">Map|right|~can't scroll any further|>Partitions|/|'state=OfflinePartition|~try Offline")
}

// A copy with the setting of the present would lose records that its original had kept.
func TestThePastHasItsOwnSettings(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "settings", twoOfflineScenario)
	before := o.frame.History.End() - 1
	o.onCommand(model.ChangeSetting{Name: model.UncleanSetting, Value: "true"})
	o.play("~have lost records")
	o.onCommand(model.ChangeSetting{Name: "delete.topic.enable", Value: "false"})
	o.play("~delete off")
	o.onCommand(model.LookAt{Record: before})
	o.play("~ PAST |~2 offline|>Partitions|w|~Fix: start broker 1")
	if text := o.text(); strings.Contains(text, "delete off") || strings.Contains(text, "next election") {
		t.Errorf("the past has the settings of the present:\n%s", text)
	}
	o.play("L|~COPY")
	o.onCommand(model.Continue{})
	o.onCommand(model.RestartController{})
	o.waitFor("the next term", func() bool { return o.frame.View.Epoch == 2 && o.frame.At == nil })
	if n := o.frame.View.PartitionCounts[model.OfflinePartition]; n != 2 {
		t.Errorf("%d partitions are still offline", n)
	}
}

// Whoever resets a copy wants to try another fix, so the trouble must be back.
func TestAResetMakesTheSameCopyAgain(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("deletion-silent-broker")
	o, _ := startScenario(t, "silent", text)
	o.play("L|~COPY.*f get broker 2|f|y|~0 topics")
	o.onCommand(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: "event=Reelect"}})
	o.play(`~\*1|X|~the moment it was taken|y|~COPY.*epoch 1.*f get broker 2.*\*1|f|y|~0 topics|L`)
	o.waitFor("the original", func() bool { return o.frame.Original == nil })
	if !o.frame.View.IsQueued("orders") {
		t.Error("the original has changed")
	}
}

func TestACopyOfASlowedLabBeginsPaused(t *testing.T) {
	o, _ := startScenario(t, "slow", "brokers 3\ntopic orders 60x3\nstart:\n wait idle\n")
	o.play("-|-|-|-|~RUNNING 1/s|D|'orders|enter|y|before RUNNING move partition|L|~COPY.*PAUSED")
}

func TestADialogThatACopyClosesSaysSo(t *testing.T) {
	s, f := newScreen(labFrame(), 80, 24).pressKeys("C"), labFrame()
	f.Original = labFrame()
	s.setFrame(f)
	checkContains(t, "the copy", s.text(), "was closed because")
}

func TestAShutdownWithoutConsentIsNoRefusal(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "last", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n kill broker 2\n expect eventually isr orders-0 1\n")
	o.play("d|'1|y|~broker 1 shut down, but")
	if g := o.dialogs.top(); g != nil {
		t.Errorf("%s is open again", g.title())
	}
}
