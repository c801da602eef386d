package app

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"kstate/internal/config"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/timeline"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A forkPoint is the moment in a cluster's history from which a simulated copy starts. See "The
// past is in the history" in docs/dev/decisions.md.
type forkPoint struct {
	shown  *model.Frame
	record int // before which that is
	tree   znodes.Tree
	given  *config.Broker // the settings of the cluster; may be nil
	fork   *debugger.Fork // nil if a new controller has to take over
	noFork error          // why, unless that is plain from the mode
	// lost are the replicas in failed log directories that the controller may not have heard of yet.
	lost map[model.Replica]bool
}

// forkPointOf is that of a frame. present are the znodes of the present.
func forkPointOf(f *model.Frame, present znodes.Tree) (*forkPoint, error) {
	o := &forkPoint{shown: f, record: f.History.End(), lost: map[model.Replica]bool{}}
	t := &present
	if f.Past != nil {
		o.record, t = f.Past.Record, timeline.Znodes(f)
	}
	for _, b := range f.Brokers {
		for _, tp := range b.Lost {
			o.lost[model.Replica{TopicPartition: tp, Broker: b.ID}] = true
		}
	}
	standsBy := f.Mode != model.LabMode && !f.Controller.Self && f.At == nil && f.Controller.ID >= 0
	if !f.Mode.Beside() && !standsBy {
		o.fork, o.noFork = debugger.ForkAt(f.History, o.record)
	}
	if o.fork != nil {
		o.fork.Faults, o.fork.Held = f.Faults, f.Held
		if o.noFork = o.findZnodes(); o.noFork == nil {
			return o, nil
		}
		o.fork.Engine.Close()
		o.fork = nil
	}
	if t == nil {
		return nil, errNoZnodes
	}
	o.tree = t.Fork()
	return o, nil
}

var errNoZnodes = errors.New("no znodes are known for this moment")

// findZnodes finds those of the fork's moment.
func (o *forkPoint) findZnodes() error {
	f, h, n := o.shown, o.shown.History, o.fork.Record
	if o.fork.Engine.Config().Self == nil {
		return errors.New("the recorded controller is a broker")
	}
	m := &model.Moment{Znodes: f.Znodes}
	if n < h.End() {
		m, _ = h.Moment(n)
	}
	var known bool
	from := n
	if o.tree, known = znodes.Of(m); !known {
		o.tree, from = znodes.New(), o.fork.From // a takeover reads all that matters
	} else if analysis.IsMirrored(f) {
		analysis.CatchUp(&o.tree, h, n, f.Now, o.fork.Session)
	}
	for i := from; i < n; i++ {
		if call, ok := h.Record(i).Step.(*model.Call); ok {
			o.tree.Learn(call, h.Record(i).Result, o.fork.Session)
		}
	}
	if f.Mode != model.LabMode || analysis.IsMirrored(f) {
		o.readAhead()
	}
	if o.tree.Find(model.TopicsPath) == nil {
		return errNoZnodes
	}
	return nil
}

// readAhead adds what the running and the queued events were about to find. A journal has a znode only
// once it is read, and the mirror of a live cluster may be late.
func (o *forkPoint) readAhead() {
	h, e := o.shown.History, o.fork.Engine
	last := e.EventSeq()
	if queue, n := e.Queue(math.MaxInt); n > 0 {
		last = queue[n-1].Seq
	}
	end := h.End()
	if analysis.IsMirrored(o.shown) {
		end = h.After(o.shown.Now + analysis.MirrorLagMillis)
	}
	seen, sent := map[string]bool{}, map[model.ControlRequest]bool{}
	for _, l := range o.fork.Links {
		for _, r := range l.Waiting {
			sent[r] = true
		}
	}
	for n := o.fork.Record; n < end; n++ {
		r := h.Record(n)
		due := r.EventSeq != 0 && r.EventSeq <= last || o.tree.Find(model.TopicsPath) == nil
		switch x := cmp.Or[any](r.Step, r.Input).(type) {
		case *model.Started:
			return
		case *model.Call:
			if due {
				last = max(last, r.EventSeq)
			}
			if due || x.Writes() {
				o.learnReads(x, r.Result, seen)
			} else {
				o.learnSettings(x, r.Result)
			}
		case *model.Send:
			if due {
				sent[x.Request] = true
			}
		case *model.Responded:
			for _, p := range x.Response.Partitions {
				if p.Error == model.ErrKafkaStorageError && sent[x.Request] {
					o.lost[model.Replica{TopicPartition: p.TopicPartition, Broker: x.Broker}] = true
				}
			}
		}
	}
}

// learnReads takes from a later call what has been neither read nor written since the origin. seen
// has those paths, with a slash at the end for the children.
func (o *forkPoint) learnReads(call *model.Call, r *model.Result, seen map[string]bool) {
	if r == nil || len(r.Ops) != len(call.Ops) {
		return
	}
	for i, op := range call.Ops {
		key := op.Path
		switch {
		case op.Kind == model.OpExists || op.Kind == model.OpCheck:
			continue
		case op.Kind == model.OpChildren:
			key += "/"
		case op.Kind == model.OpGet:
		case r.Ops[i].Code != model.CodeOK: // a write that has changed nothing
			continue
		case op.Kind != model.OpSet && !slices.Contains(persistentPaths, op.Path):
			seen[model.ParentPath(op.Path)+"/"], seen[op.Path+"/"] = true, true
		}
		if !op.Kind.Writes() && !seen[key] {
			o.learn(call, r, i)
		}
		seen[key] = true
	}
}

// learnSettings takes from a later call the settings of topics that were written before the origin.
func (o *forkPoint) learnSettings(call *model.Call, r *model.Result) {
	if r == nil || len(r.Ops) != len(call.Ops) {
		return
	}
	for i, op := range call.Ops {
		if op.Kind == model.OpGet && model.ParentPath(op.Path) == model.ConfigTopicsPath && r.Ops[i].Code == model.CodeOK && r.Ops[i].Stat.Mtime <= o.shown.Now {
			o.learn(call, r, i)
		}
	}
}

// learn takes one operation of a call.
func (o *forkPoint) learn(call *model.Call, r *model.Result, i int) {
	o.tree.Learn(&model.Call{Ops: call.Ops[i : i+1]}, &model.Result{At: r.At, Ops: r.Ops[i : i+1]}, 0)
}

// withoutSettings are the topics of a journal whose settings its controller has never read.
func (o *forkPoint) withoutSettings() (names []string) {
	if topics := o.tree.Find(model.TopicsPath); topics != nil && o.shown.Mode == model.ReplayMode {
		for _, name := range topics.Names() {
			if o.tree.Find(model.TopicConfigPath(name)) == nil {
				names = append(names, name)
			}
		}
	}
	return names
}

// persistentPaths are in every lab.
var persistentPaths = model.PersistentPaths()

// paused tells whether the copy begins paused: if its original was paused or slowed, and has something to do.
func (o *forkPoint) paused() bool {
	f := o.shown
	if o.fork == nil || o.fork.Engine.At() == nil || f.Past == nil && f.Run != model.Paused && f.Pace == 0 {
		return false
	}
	_, ends := o.fork.Engine.At().(*model.End)
	return !ends || f.QueueLen > 0 || slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Depth > 0 })
}

// failures break the brokers of the copy as the original's are broken.
func (o *forkPoint) failures() (commands []model.Command) {
	f := o.shown
	for _, b := range f.Brokers {
		commands = append(commands, b.BrokenBy...)
		switch registered := o.tree.Find(model.BrokerIDPath(b.ID)) != nil; {
		case !registered && f.Mode == model.LabMode && (b.State == model.BrokerRunning || b.State == model.BrokerLive):
			commands = append(commands, model.StartBroker{Broker: b.ID}) // it has lost its session
		case !registered || f.Mode == model.LabMode:
		case f.Held == nil && slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Broker == b.ID && c.Silent(f.Now) > 0 }):
			commands = append(commands, model.SetBehavior{Broker: b.ID, Behavior: model.Silent})
		}
	}
	return commands
}

// logs are those on each broker's disk; see broker.Settings.
func (o *forkPoint) logs() (readable, lost map[int32][]model.TopicPartition) {
	readable, lost = map[int32][]model.TopicPartition{}, map[int32][]model.TopicPartition{}
	for _, b := range o.shown.Brokers {
		readable[b.ID] = make([]model.TopicPartition, 0, o.shown.View.Hosts(b.ID))
	}
	for topic, n := range o.tree.Make(model.TopicsPath).Children() {
		a, _, _ := model.DecodeTopic(model.TopicPath(topic), n.Data)
		for _, p := range a.Partitions {
			tp := model.TP(topic, p.Partition)
			if o.tree.Find(model.TopicPartitionStatePath(tp)) == nil {
				continue
			}
			known := cmp.Or(o.shown.View.Partition(tp), &model.Partition{})
			for _, id := range model.Distinct(p.Replicas) {
				switch r, _ := known.Replica(id); {
				case r.OfflineDir:
					lost[id] = append(lost[id], tp)
				case r.State != model.ReplicaDeletionSuccessful && r.State != model.NewReplica:
					readable[id] = append(readable[id], tp)
				}
			}
		}
	}
	for r := range o.lost {
		lost[r.Broker] = append(lost[r.Broker], r.TopicPartition)
	}
	return readable, lost
}
