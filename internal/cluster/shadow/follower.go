package shadow

import (
	"fmt"

	"kstate/engine"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// All times are in ms.
const (
	// settleMillis is how long a change waits before it enters the tree. By then the
	// changes that belong before it have come, and often the controller's reaction.
	settleMillis = 120
	// unclaimedMillis is the same for a change by the controller that the engine has not
	// proposed: its reason may still be on the way.
	unclaimedMillis = 400
	// awaitMillis is how long a proposed write waits for the real one. It is silentMillis
	// while the controller does not answer: it may go on later where it stopped.
	awaitMillis  = 5_000
	silentMillis = 60_000
	// trustMillis is how long brokers are assumed to have deleted their replicas although
	// the topic is still there.
	trustMillis = 15_000
	// restartMillis is the least time between two restarts. It doubles if they are
	// frequent.
	restartMillis    = 5_000
	maxRestartMillis = 300_000
	maxDivergences   = 1_000
)

// Divergence is a write that Kafka's controller would not make, whatever it knows.
type Divergence struct {
	At      int64
	Topic   string
	Subject string // a partition
	Text    string // what was expected, and what the controller did
}

// Notice is a message for the operator.
type Notice struct {
	At    int64
	Level model.Level
	Text  string
}

// News is what a follower has found out since the last time. Its records have no position
// yet.
type News struct {
	Records     []model.Record
	Notices     []Notice
	Divergences []Divergence
	BrokeOff    bool // one of the notices says that the controller cannot be followed
}

// follower is the shadow without goroutine and clock: it does everything when it is fed or
// told the time.
type follower struct {
	now     int64
	tree    znodes.Tree
	decoded *model.View // of the tree with all pending changes; may be nil
	changes *changeQueue
	synced  bool
	roles   int   // pending changes of /controller and its epoch
	roleAt  int64 // when the last of them was seen

	engine            *engine.Engine  // nil while there is no controller to follow
	term              int32           // controller epoch of the last engine
	began             bool            // there was an engine since the connection came
	quiet             bool            // the engine starts from the tree, and reports nothing of that
	adopting          bool            // brokers answer later
	origins           bool            // see engine.Engine.TraceOrigins
	removed           map[string]bool // znodes that it has deleted meanwhile, as it believes
	electing          bool            // and it does not know yet that it is the controller
	broken            string          // why the controller cannot be followed
	brokenAt          string          // the znode at which the engine has failed to start; may be empty
	restartAt         int64           // when the engine starts again; 0 if that is not planned
	pause             int64           // between restarts
	started           int64
	maxListedReplicas int // see the constant

	watches          znodes.Watches // of the engine
	await            *awaitedCall
	event            currentEvent
	held             []held
	doubted          map[string]bool // topics whose replicas are no longer assumed to be deleted
	early            map[string]bool // topics whose deletion began before the engine knew of it
	deletions        map[string]*deletion
	deletionsDue     map[string]bool // those that may have finished
	deletionDisabled bool            // the controller drops requests to delete a topic
	guessed          map[string]bool // znodes in the tree that have what the engine has proposed, and nobody has read
	dirEvent         dirEvent
	reread, verify   []model.TopicPartition
	draws            uint64 // random ids so far
	phantom          []byte // see phantomPath
	asks             uint64
	suspect          bool // the controller seems not to answer
	wakeAt           int64

	diverged map[string]Divergence
	news     News
}

// currentEvent is what is known of the engine's event.
type currentEvent struct {
	assumed    bool            // its input was assumed, not seen
	standIn    bool            // the real controller had another event, which is not known; see withoutOperator
	abandoned  bool            // the controller did not make one of its writes
	noteworthy bool            // it did something worth reporting
	confirmed  map[string]bool // state znodes that the controller wrote as proposed
	records    []model.Record  // not reported yet
}

func newFollower() *follower {
	return &follower{tree: znodes.New(), changes: newChangeQueue(), pause: restartMillis, maxListedReplicas: maxListedReplicas,
		deletions: map[string]*deletion{}, deletionsDue: map[string]bool{},
		guessed: map[string]bool{}, doubted: map[string]bool{}, early: map[string]bool{}, diverged: map[string]Divergence{}}
}

func (f *follower) feed(list []Update, now int64) {
	f.now = max(f.now, now)
	for i := range list {
		c := &list[i]
		f.decoded, c.View = c.View, nil // a pending change must not keep it
		switch {
		case c.Mark == Synced:
			f.applyAllPending()
			if f.synced = true; c.Tree != nil {
				f.tree = *c.Tree
			}
			for topic, d := range f.deletions {
				f.noteBrokers(d)
				f.deletionsDue[topic] = true
			}
		case c.Mark == Lost:
			f.stopEngine()
			f.synced, f.began, f.broken = false, false, ""
			f.restartAt = min(f.restartAt, f.now+1_000) // what has kept the engine from starting may be gone
			f.applyAllPending()
		case !f.synced:
			f.apply(*c)
		default:
			f.pauseDuringReorder(c)
			if !f.queueLateRequest(*c) {
				f.enqueue(*c)
			}
		}
	}
}

func (f *follower) enqueue(c Update) {
	known := int64(0)
	if z := f.tree.Find(c.Znode.Path); z != nil {
		known = z.Czxid
	}
	if f.await != nil {
		f.await.fresh = append(f.await.fresh, c.Znode.Path)
	}
	p := f.changes.add(c, known, f.now)
	f.noteDirEvent(p)
	if isControllerZnode(p.ref.Kind) {
		f.roles, f.roleAt = f.roles+1, f.now
	}
}

func isControllerZnode(k model.ZnodeKind) bool {
	return k == model.ControllerZnode || k == model.ControllerEpochZnode
}

// applyAllPending applies all pending changes. It is for when no engine runs.
func (f *follower) applyAllPending() {
	for p := f.changes.head(); p != nil; p = f.changes.head() {
		f.applyPending(p)
	}
}

// applyPending applies a pending change to the tree.
func (f *follower) applyPending(p *pendingChange) {
	f.noteDeletion(p)
	f.changes.take(p)
	if isControllerZnode(p.ref.Kind) {
		f.roles--
	}
	if p.ref.Kind == model.DeleteTopicZnode && p.Znode.Missing { // the next topic of that name is another one
		delete(f.doubted, p.ref.Topic)
		delete(f.early, p.ref.Topic)
	}
	f.apply(p.Update)
}

// advance does all that can be done now. It returns when to call it again if nothing
// happens before, 0 for never.
func (f *follower) advance(now int64) int64 {
	f.now, f.wakeAt = max(f.now, now), 0
	for f.step() {
	}
	return f.wakeAt
}

// wake asks for a call of advance at that time at the latest.
func (f *follower) wake(at int64) {
	if f.wakeAt == 0 || at < f.wakeAt {
		f.wakeAt = at
	}
}

// step does one thing; false if there is nothing to do now.
func (f *follower) step() bool {
	switch {
	case !f.synced:
		return false
	case f.engine == nil:
		return f.stepWithoutEngine()
	case f.await != nil && f.engine.TakeoverError() != nil: // it resigns, which the real controller need not do
		f.breakOff()
		return true
	case f.await != nil:
		return f.answerAwaited()
	}
	if at := f.engine.At(); at != nil {
		f.perform(at)
		return true
	}
	return f.stepBetweenEvents()
}

// stepBetweenEvents is what happens between two events.
func (f *follower) stepBetweenEvents() bool {
	f.finishDeletions()
	switch {
	case !f.engine.IsActive():
		f.breakOff()
		return true
	case !f.adopting && f.answerStopReplica(), f.rereadStates():
		return true
	case f.quiet:
		for topic := range f.engine.View().TopicsToBeDeleted.All() {
			f.trackDeletion(topic)
		}
		if f.quiet = false; f.origins {
			f.engine.TraceOrigins()
		}
		return true
	case f.mismatched():
		f.planRestart()
		return true
	case f.restartAt != 0 && f.now >= f.restartAt:
		f.restartEngine()
		return true
	}
	if f.restartAt != 0 {
		f.wake(f.restartAt)
	}
	return f.applyNextChanges()
}

// stepWithoutEngine applies changes until there is a controller to follow.
func (f *follower) stepWithoutEngine() bool {
	f.finishDeletions()
	if f.canStartEngine() {
		_, epoch, _ := f.controller()
		return f.startEngine(!f.began || epoch == f.term)
	}
	p := f.changes.head()
	if p == nil {
		return false
	}
	if ready := p.at + settleMillis; f.now < ready {
		f.wake(ready)
		return false
	}
	if f.mustFollow(p) {
		p.tried = true
		return f.startEngine(true)
	}
	if f.broken != "" && p.Znode.Path == f.brokenAt {
		f.restartAt = 0 // it may be repaired
	}
	f.applyPending(p)
	return true
}

// mustFollow tells whether a change is worth starting the engine early: a deletion that is blocked would otherwise
// show no step until it ends.
func (f *follower) mustFollow(p *pendingChange) bool {
	_, _, elected := f.controller()
	requestsDeletion := p.ref.Kind == model.DeleteTopicZnode && !p.Znode.Missing
	return requestsDeletion && !p.tried && elected && (f.broken == "" || f.broken == reordering) && !f.controllerChangeIsNext()
}

// canStartEngine: there is a controller to follow. A new one is followed from its first change on,
// one that is known from before only when nothing is pending.
func (f *follower) canStartEngine() bool {
	_, epoch, ok := f.controller()
	switch {
	case !ok || f.controllerChangeIsNext():
		return false
	case f.began && epoch > f.term:
		return true
	case f.changes.head() != nil:
		return false
	case f.now < f.restartAt:
		f.wake(f.restartAt)
		return false
	}
	return true
}

// controller reads who the controller is, and its epoch.
func (f *follower) controller() (id, epoch int32, ok bool) {
	c, e := f.tree.Find(model.ControllerPath), f.tree.Find(model.ControllerEpochPath)
	if c == nil || e == nil || c.Owner == 0 { // a persistent one is a leftover, or KRaft's
		return 0, 0, false
	}
	id, present, err := model.DecodeController(model.ControllerPath, c.Data)
	if err != nil || !present || id < 0 {
		return 0, 0, false
	}
	epoch, err = model.DecodeControllerEpoch(model.ControllerEpochPath, e.Data)
	return id, epoch, err == nil
}

// controllerChangeIsNext: the next thing that the controller did is to resign or to be replaced.
func (f *follower) controllerChangeIsNext() bool {
	if f.roles == 0 {
		return false
	}
	for _, p := range f.changes.list {
		switch {
		case p.taken:
		case isControllerZnode(p.ref.Kind):
			return true
		case byController(p, f.tree.Find(p.Znode.Path)):
			return false
		}
	}
	return false
}

// applyNextChanges applies the next changes: either all that others made, up to the next one of
// the controller, or that one, which the engine has not proposed.
func (f *follower) applyNextChanges() bool {
	p := f.changes.head()
	if p == nil {
		return false
	}
	ready, unclaimed := p.at+settleMillis, byController(p, f.tree.Find(p.Znode.Path))
	if unclaimed {
		ready = p.at + unclaimedMillis
	}
	if f.now < ready {
		f.wake(ready)
		return false
	}
	if f.controllerChangeIsNext() {
		f.stopEngine()
		return true
	}
	if unclaimed {
		f.explainWrite(p)
		return true
	}
	for ; p != nil && !byController(p, f.tree.Find(p.Znode.Path)); p = f.changes.head() {
		f.inferDeletionSetting(p)
		f.applyPending(p)
		f.forwardConfigChange(p)
	}
	return true
}

// inferDeletionSetting looks at the pending changes: if a request to delete a topic is gone again and
// the topic is untouched, the controller probably does not delete topics. If it works on
// one, it does, and somebody else had removed the earlier request.
func (f *follower) inferDeletionSetting(p *pendingChange) {
	if p.ref.Kind != model.DeleteTopicZnode || p.Znode.Missing || f.tree.Find(model.TopicPath(p.ref.Topic)) == nil {
		return
	}
	touched := f.changes.any(func(o *pendingChange) bool {
		return o.ref.Topic == p.ref.Topic && o.ref.Kind != model.DeleteTopicZnode && byController(o, f.tree.Find(o.Znode.Path))
	})
	gone := f.changes.any(func(o *pendingChange) bool { return o.Znode.Path == p.Znode.Path && o.Znode.Missing })
	switch {
	case f.deletionDisabled && touched:
		f.deletionDisabled = false // the engine starts again once it sees that it was wrong
	case !f.deletionDisabled && gone && !touched:
		f.assumeDeletionDisabled()
	}
}

func (f *follower) assumeDeletionDisabled() {
	f.deletionDisabled = true
	f.tell(model.Info, "a request to delete a topic was removed, and the topic is still there: kstate assumes that the controller's delete.topic.enable is false")
	f.restartEngine()
}

func (f *follower) tell(l model.Level, text string) {
	f.news.Notices = append(f.news.Notices, Notice{f.now, l, text})
}

func (f *follower) diverge(topic, subject, text string) {
	d := Divergence{f.now, topic, subject, text}
	if len(f.diverged) < maxDivergences || f.diverged[subject] != (Divergence{}) {
		f.diverged[subject] = d
	}
	f.news.Divergences = append(f.news.Divergences, d)
	f.log(model.Warn, fmt.Sprintf("diverged: %s: %s", subject, text))
}

func (f *follower) log(l model.Level, text string) {
	f.news.Records = append(f.news.Records, model.Record{At: f.now, Inferred: true, Step: &model.Log{Logger: "shadow", Level: l, Text: text}})
}
