package state

import (
	"testing"
	"time"

	"kstate/model"
)

func TestAMissedReturnCastsDoubtAtEveryAge(t *testing.T) {
	returned := TaskID{Kind: HandleReturn, Broker: 3}
	for age, want := range map[time.Duration]TaskStatus{time.Second: InProgress, 5 * time.Second: Neglected, 2 * time.Minute: Stuck} {
		tree := newBacklogTree()
		tree.Config.Inferred.Release = model.Release{}.Since(model.IBP_2_8_IV0)
		tree.lead("t", 3, "3,1")
		tree.at = ago(age)
		tree.register(3, "a")
		backlog := ClusterOf(tree.Snapshot).Backlog()
		if doubt, _ := backlog.ControllerInDoubt(); backlog.Status(returned) != want || doubt != returned {
			t.Errorf("after %v: status %d, want %d; the doubt is %+v", age, backlog.Status(returned), want, doubt)
		}
	}
}

func TestMissedReturnOutlastsTheISRWritesOfOtherLeaders(t *testing.T) {
	const notification = model.IsrChangeNotificationPath + "/isr_change_0000000001"

	for name, c := range map[string]struct {
		then func(*backlogTree)
		want TaskStatus
	}{
		"another leader has shrunk its ISR": {want: InProgress, then: func(b *backlogTree) { b.lead("u", 1, "1,2") }},
		"its notification is unread": {want: Neglected, then: func(b *backlogTree) {
			b.lead("u", 1, "1,2")
			b.put(notification, `{"version":1,"partitions":[{"topic":"u","partition":0}]}`)
		}},
		"the controller has elected the broker again": {want: NotPending, then: func(b *backlogTree) {
			b.lead("t", 3, "3")
			b.put(notification, `{"version":1,"partitions":[{"topic":"t","partition":0}]}`)
		}},
	} {
		tree := newBacklogTree()
		tree.Config.Inferred = Inferred{Release: model.Release{}.Since(model.IBP_2_4_IV0), Protocol: "2.6"}
		tree.lead("t", 3, "3,1")
		tree.at = ago(30 * time.Second)
		tree.register(3, "a")
		tree.at = ago(time.Second)
		c.then(tree)

		if got := ClusterOf(tree.Snapshot).Backlog().Status(TaskID{Kind: HandleReturn, Broker: 3}); got != c.want {
			t.Errorf("%s: got the status %d, want %d", name, got, c.want)
		}
	}
}

func TestAControllerZnodeOfAnotherSessionIsEdited(t *testing.T) {
	const brokersSession = 7
	for owner, want := range map[int64]RoleEdit{brokersSession: RoleUnedited, brokersSession + 1: RoleEdited} {
		tree := newBacklogTree()
		tree.Znodes.Edit(model.BrokerIDPath(1)).Owner = brokersSession
		tree.Znodes.Edit(model.ControllerPath).Owner = owner
		if got := ClusterOf(tree.Snapshot).Backlog().ControllerEdited(); got != want {
			t.Errorf("owner %d: %d, want %d", owner, got, want)
		}
	}
}

func TestMissedReturnNeedsASignThatTheControllerHadStarted(t *testing.T) {
	type stages = []func(*backlogTree)
	elect := func(b *backlogTree) { b.write(model.ControllerPath, string(model.EncodeController(2, 1, 1, -1)), 1) }
	electWithNewEpoch := (*backlogTree).takeOver
	writeState := func(b *backlogTree) { b.lead("u", 1, "1,2,3") }
	restart := func(b *backlogTree) { b.register(3, "a") }
	waitLong := func(b *backlogTree) { b.at = ago(time.Minute) }
	useProtocol26 := func(b *backlogTree) { b.Config.Inferred.Protocol = "2.6" }
	addStateless := func(b *backlogTree) { b.assign("a", `"0":[4]`) }
	hideState := func(b *backlogTree) { b.hide(model.TopicPartitionStatePath(model.TP("u", 0))) }
	useKafka21 := func(b *backlogTree) { b.Config.Inferred.Release = model.Release{}.Until(model.IBP_2_1_IV0) }

	// Broker 3 leads t throughout.
	for name, c := range map[string]struct {
		stages stages
		missed bool
	}{
		"the broker returns during the takeover":  {stages: stages{elect, restart}},
		"it returns long after the election":      {stages: stages{elect, waitLong, restart}, missed: true},
		"the controller wrote a state before":     {stages: stages{addStateless, elect, writeState, restart}, missed: true},
		"only a leader wrote a state before":      {stages: stages{electWithNewEpoch, writeState, restart}},
		"a state was written only afterwards":     {stages: stages{useProtocol26, elect, restart, writeState}},
		"a hidden state may have been written":    {stages: stages{elect, waitLong, restart, hideState}},
		"an old release overlooks quick restarts": {stages: stages{useKafka21, elect, waitLong, restart}},
	} {
		s := staged(append(stages{func(b *backlogTree) { b.lead("t", 3, "3,1") }}, c.stages...)...)

		status := s.Backlog().Status(TaskID{Kind: HandleReturn, Broker: 3})

		equal(t, name+": missed", status != NotPending, c.missed)
	}
}

func TestLedByOmitsWhatTheControllerWouldNotMove(t *testing.T) {
	for name, stage := range map[string]func(*backlogTree){
		"another broker leads":        func(b *backlogTree) { b.lead("t", 2, "1,2,3") },
		"the leader is not a replica": func(b *backlogTree) { b.assign("t", `"0":[2,3]`) },
		"the topic is being deleted":  func(b *backlogTree) { b.mark("t") },
		"an ACL protects the state":   func(b *backlogTree) { b.writeProtect(t0StatePath) },
		"a later controller wrote it": func(b *backlogTree) { b.Apply(stateOf{controllerEpoch: 9, leader: 1, isr: []int32{1}}.znode()) },
	} {
		equal(t, name, staged(stage).LedBy(1), []model.TopicPartition{model.TP("u", 0)})
	}
}

func TestControllerEdited(t *testing.T) {
	const ownSession, otherSession = 7, 8
	for name, c := range map[string]struct {
		owner        int64 // of /controller; broker 1 is registered in ownSession
		version      int32
		reregistered bool // broker 1 registered after /controller was created
		want         RoleEdit
	}{
		"one write kept the ID":                    {owner: ownSession, version: 1, want: RoleUnedited},
		"two writes may have changed it meanwhile": {owner: ownSession, version: 2, want: RoleMaybeEdited},
		"one write, and the sessions are unknown":  {owner: fileSession, version: 1, want: RoleMaybeEdited},
		"the broker's old session has yet to end":  {owner: otherSession, reregistered: true, want: RoleUnedited},
		"a write named a broker that came later":   {owner: otherSession, reregistered: true, version: 1, want: RoleEdited},
	} {
		backlog := staged(func(b *backlogTree) {
			if c.reregistered {
				b.register(1, "a")
			}
			b.Znodes.Edit(model.BrokerIDPath(1)).Owner = ownSession
			controller := b.Znodes.Edit(model.ControllerPath)
			controller.Owner = c.owner
			controller.Version = c.version
		}).Backlog()

		equal(t, name, backlog.ControllerEdited(), c.want)
	}
}

func TestControllerEditedIgnoresAWriteThatIsTooRecent(t *testing.T) {
	backlog := staged(func(b *backlogTree) {
		controller := b.Znodes.Edit(model.ControllerPath)
		controller.Version = 2
		controller.Mtime = ago(time.Second)
	}).Backlog()

	equal(t, "the verdict", backlog.ControllerEdited(), RoleUnedited)
	equal(t, "there is a new suspicion", backlog.HasNewSuspicion(), true)
}
