package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The same znodes mean work or damage, depending on how long they have stood. state.Backlog decides that, and this
// file applies its judgement to the findings.

// taskOf applies Rule.Task.
func (c *knownCluster) taskOf(f *model.Finding) (id state.TaskID, inProgress string) {
	if task := Of(f).Task; task != nil {
		return task(c, f)
	}
	return state.TaskID{}, ""
}

// topicTask names a task for the topic that a finding is about.
func topicTask(kind state.TaskKind, f *model.Finding) state.TaskID {
	return state.TaskID{Kind: kind, Topic: f.About().Topic}
}

func (c *knownCluster) statusOf(id state.TaskID) state.TaskStatus {
	return c.znodes.Backlog().Status(id)
}

func (c *knownCluster) tasks(status ...state.TaskStatus) []state.Task {
	return c.znodes.Backlog().Tasks(status...)
}

func (adv *adviser) workStatus(f *model.Finding) state.TaskStatus {
	id, _ := adv.taskOf(f)
	return adv.statusOf(id)
}

// judgeWork turns a finding about work in progress into a note, makes one about overdue work a warning, and puts one
// about stuck work below the controller.
func (r *finder) judgeWork(f *model.Finding) {
	id, words := r.taskOf(f)
	switch status := r.statusOf(id); {
	case status == state.Stuck && r.controllerTrouble() == ControllerNotDraining:
		f.Because = rootOf(ControllerNotDraining, r.status().ID)
	case status == state.Overdue && words != "" && !f.Is(LeaderNotPreferred): // the finding about its election warns
		r.markOverdue(f, r.znodes.Backlog().Task(id))
	case status == state.InProgress && words != "":
		f.InProgress = true
		f.Severity = model.SeverityInfo
		f.Because = ""
		if !f.Is(DeletionNotBlocked) { // its own words say so, and what is left on the disks
			f.Text = words
			f.Headline = ""
		}
	}
}

// requestBehind has the znode that asked for the work of a note. The work is no older than that, even if what it
// changes is.
func (r *finder) requestBehind(f *model.Finding) (paths []string) {
	if !f.InProgress {
		return nil
	}
	switch id, words := r.taskOf(f); {
	case words == "":
	case id.Kind == state.HandleElection:
		return []string{model.PreferredReplicaElectionPath}
	case id.Kind == state.DeleteTopic:
		return []string{model.DeleteTopicPath(id.Topic)}
	}
	return nil
}

// checkStuck blames the controller.
func checkStuck(r *finder) {
	if r.controllerTrouble() != ControllerNotDraining {
		return
	}
	id := r.status().ID
	f := r.add(ofBroker(id), "the controller, broker %d, has stopped working", id)
	if stuck := r.tasks(state.Stuck); len(stuck) > 0 {
		detailed(f, ": it %s", state.Undone(stuck))
		longest := slices.MaxFunc(stuck, func(a, b state.Task) int { return cmp.Compare(a.Idle, b.Idle) })
		f.Since = r.znodes.Timing().Now - longest.Idle.Milliseconds()
	}
}

// StuckSample names a topic that a copy needs to show that the controller is stuck, if it needs any.
func (adv *adviser) StuckSample() []string {
	for _, task := range adv.tasks(state.Stuck) {
		if task.Topic != "" && !task.AwaitsBrokers {
			return []string{task.Topic}
		}
	}
	return nil
}

func (e *explainer) stuckEvidence() (list []model.Evidence) {
	stuck := e.tasks(state.Stuck)
	for _, t := range stuck[:min(len(stuck), FewLines)] {
		says := fmt.Sprintf("for %v the controller has not %s, nor advanced anything else", t.Idle.Round(time.Second), t)
		list = append(list, e.at(t.Path(), says, says))
	}
	return list
}

// ifItLasts is for a remedy against work of unknown age. It has no facts for programs, because it does no harm if the
// work is young.
func ifItLasts(p Plan) Plan { return then(Plan{condition: "if this has lasted for two minutes"}, p) }

// movingForWork adjusts a plan that moves the controller to what is known of the work behind some findings. ok is
// false if the controller is at it.
func (adv *adviser) movingForWork(p Plan, same []*model.Finding) (_ Plan, ok bool) {
	every := func(status state.TaskStatus) bool {
		return !slices.ContainsFunc(same, func(f *model.Finding) bool { return adv.workStatus(f) != status })
	}
	stuck := adv.tasks(state.Stuck)
	switch {
	case same[0].Is(LeaderNotPreferred) && adv.anyFlaps(): // a new controller balances the leaders
		return p, false
	case same[0].Is(LeaderNotPreferred) && adv.statusOf(state.TaskID{Kind: state.HandleElection}) == state.InProgress:
		return p, false
	case len(stuck) > 0 && adv.isOwnController(adv.status().ID):
		return p.noting(cmp.Or(adv.otherSuspects(stuck), mayBePaused)), true
	case len(stuck) > 0:
		return p.noting(adv.otherSuspects(stuck)), true
	case same[0].Is(ControllerNotDraining): // the source has no times
		return ifItLasts(p), true
	case every(state.AgeUnknown) && !same[0].Is(OfflinePartition):
		return ifItLasts(p), true
	}
	return p, !every(state.InProgress)
}

const mayBePaused = "the controller is kstate; if it is only paused, let it continue instead"

// otherSuspects names what looks the same in ZooKeeper, unless one of the tasks leaves no doubt.
func (adv *adviser) otherSuspects(stuck []state.Task) (caveat string) {
	for _, t := range stuck {
		switch {
		case adv.answers().Asked(), t.AwaitsBrokers:
		case t.Kind == state.CreateTopic:
			caveat = "if " + t.Topic + " was removed by hand and created again, this only hides that: check with --ask-brokers first"
		default:
			return ""
		}
	}
	return caveat
}

// awaitsController tells that a finding ends with a step which the controller is about to take.
func awaitsController(f *model.Finding) bool {
	return f.InProgress && !f.Is(ReassignmentInProgress, ReassignmentThrottled, LeftoverThrottle)
}

// awaitController is the Proposer for such findings.
func awaitController(adv *adviser, same []*model.Finding) []Proposal {
	out := []Proposal{{Plan: wait("wait until the controller has done it")}}
	for _, f := range same[:min(len(same), maxOneByOne)] {
		if f.Is(DeletionNotBlocked) {
			out = append(out, Proposal{For: f, Plan: adv.cancelDeletion(f.Topic).adding(", to keep what is left of it").asRetreat().withoutTrial()})
		}
	}
	return out
}

// untimedWork is a cause for kstate why controller, if it may be stuck for all that the source shows.
func (e *explainer) untimedWork() []model.Cause {
	tasks := e.tasks(state.AgeUnknown)
	if len(tasks) == 0 || e.controllerTrouble() != "" {
		return nil
	}
	x := model.Cause{What: workPending, Subject: "it " + state.Undone(tasks) + " yet, and it is not known since when"}
	for _, t := range tasks[:min(len(tasks), FewLines)] {
		x.Evidence = append(x.Evidence, e.znodeEvidence(t.Path()))
	}
	if e.hasSuccessor() && e.harmByController() == nil {
		x.Resumes = e.hints(ifItLasts(moveController()))
	}
	if topic := tasks[0].Topic; tasks[0].Kind == state.CreateTopic { // a move may only hide what is wrong with it
		x.Resumes = seeTopic(topic)
	}
	return []model.Cause{x}
}

// workPending is the word for that cause.
const workPending = "work-pending"

// inFlux opens the answer about a topic or partition that is being created or kept changing, unless clients meet an
// error there. It is noSuchSubject for any other.
func (e *explainer) inFlux() opening {
	s := e.Subject
	if s.Topic == "" || len(e.Problems) > 0 && e.Problems[0].Severity == model.SeverityError {
		return noSuchSubject
	}
	changing := e.znodes.Changing().Only(func(ref model.ZnodeRef) bool {
		return ref.Topic == s.Topic && (s.Kind == model.TopicSubject || ref.Kind == model.TopicZnode || ref.Partition == s.Partition)
	})
	switch created := First(e.Problems, PartitionNotInitialized); {
	case changing != nil && !changing.Members():
		e.State = notKnown
		return undecided("%s; ask again", changing)
	case created == nil || !created.InProgress:
		return noSuchSubject
	case s.Kind == model.TopicSubject:
		e.State = NotDeleting
		return well("%s has new partitions, which are about to get their leaders", s.Topic).then("")
	}
	e.State = model.NewPartition.String()
	e.Availability = unavailable
	e.Leadership = noLeader
	return well("%s is new, and is about to get a leader", s.Name()).then("")
}

func (e *explainer) waitsForStuckController() bool {
	root := rootOf(ControllerNotDraining, e.status().ID)
	return slices.ContainsFunc(e.Problems, func(f model.Finding) bool { return f.Because == root })
}

// addStuckController names the controller first if the subject waits for it.
func (e *explainer) addStuckController() {
	named := slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return Kind(x.What) == ControllerNotDraining })
	if e.waitsForStuckController() && !named {
		e.Causes = append(e.controllerCauses(), e.Causes...)
	}
}
