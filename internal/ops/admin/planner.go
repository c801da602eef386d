package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/ops/order"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/zkwatch"
)

// A Source serves ZooKeeper reads (get, exists and children) and looks up znode ACLs. *zkwatch.Conn
// implements it.
type Source interface {
	Do(*model.Call) model.Result
	Grants(ctx context.Context, path string) ([]zkwatch.Grant, error)
}

// Settings holds the inputs to planning that can't be read from ZooKeeper.
type Settings struct {
	Broker   *config.Broker // the broker config, as far as the operator has supplied it
	Identity bool           // the session has authenticated to ZooKeeper
	KnownAs  []string       // the session's identities, from zkwatch.Conn.WhoAmI
	Context  string         // the cluster's saved context name, if any
}

// A Planner builds plans from the znodes that it reads from a Source.
type Planner struct {
	Source   Source
	Name     string            // the cluster's name, as given by the operator
	Settings Settings          // inputs that ZooKeeper doesn't store
	Draw     func() model.Uuid // generates topic IDs and picks a placement's first broker; nil means random
	Pace     leaders.Pace      // pacing for elections and reorders

	canAbandon   bool            // kstate is the controller, so the operator can stop a change partway
	progressCtx  context.Context // carries the progress display for long reads; may be nil
	planCount    atomic.Uint64
	random       io.Reader                        // randomness for draw; nil means the system's source
	confirmed    *model.LeaderPlan                // the confirmed plan during a recheck (see leaders.Cluster)
	queried      *state.Cluster                   // the cluster with broker responses; nil if there are none
	queryFailure string                           // why some broker responses are missing
	findReaders  func(topic string) probe.Readers // queries the brokers for a topic's readers; nil if they can't be queried
}

// A Plan extends the model.Plan shown to the operator with the data that kstate needs to execute
// and follow it.
type Plan struct {
	model.Plan
	Topics              []string          // the affected topics; nil means all
	Ask                 model.Request     // a request to send to the controller instead of Writes, or nil
	Watch               []string          // subtrees that the Follower needs in addition to the default ones
	ACLs                map[string]string // maps each new znode to the znode whose ACL it copies
	follower            func() Follower
	auditRequest        []string // Request with every partition listed, for the audit log
	effects             effects
	severities          map[string]severity           // the rank of each warning
	onlyMovesController bool                          // the plan does nothing but make the brokers elect a controller
	takeover            bool                          // kstate's own controller takes over
	mayRebalance        bool                          // the new controller may rebalance leaders soon afterwards
	engineID            int32                         // the broker ID of kstate's own controller
	withdrawal          model.Withdrawal              // the requests to withdraw first when a step is dropped
	pausedFrame         *model.Frame                  // the frame with the step to drop; nil in other plans
	moved               []model.TopicPartition        // the partitions to reassign
	copies              []model.PartitionReassignment // the replicas that the reassignments add

	repair *Repair // nil unless kstate chose the new replicas
	byTool bool    // Kafka's tool carries out the repair

	electsNobody bool   // every election of the plan is expected to fail
	shortfall    string // describes the part of the goal that the plan won't achieve

	batches *batches          // nil unless the plan elects leaders or reorders replicas
	file    *order.File       // where to save the replica order; nil if it isn't saved
	order   *model.SavedOrder // the order to save in file

	laterStep bool // earlier steps of the same change have been written
}

// isFailover reports whether a new controller term is the point of the plan.
func (p *Plan) isFailover() bool { return p.takeover || p.onlyMovesController }

// dropsStep reports whether the plan comes from PlanDrop.
func (p *Plan) dropsStep() bool { return p.pausedFrame != nil }

// Follower returns a new Follower for the change, or nil if there is nothing to follow.
func (p *Plan) Follower() Follower {
	if p.follower == nil {
		return nil
	}
	return p.follower()
}

// Check adds the result of a precondition check to a plan that has already been built. The what argument
// names the condition, and saw describes the evidence. If ok is false, the plan is rejected.
func (p *Plan) Check(what string, ok bool, saw string) {
	p.Checks = append(p.Checks, model.PlanCheck{What: what, OK: ok, Saw: saw})
	if !ok {
		p.clearActions()
	}
}

// clearActions leaves nothing to carry out.
func (p *Plan) clearActions() {
	p.Writes, p.Ask, p.Follow, p.Watch, p.follower, p.batches = nil, nil, "", nil, nil, nil
}

// A ReadError reports that a znode needed for a plan couldn't be read.
type ReadError struct {
	Path string
	Code model.Code
}

func (e *ReadError) Error() string {
	return fmt.Sprintf("cannot read %s (%s), which is needed to plan the change", e.Path, e.Code)
}

// A draft is a plan under construction. Once a read has failed, it performs no further reads.
type draft struct {
	planner       *Planner
	plan          *Plan
	err           error
	cachedBrokers []model.Broker // cached by the brokers method; nil until read

	epochZnode    *model.Znode           // /controller_epoch as read by checkController, or nil
	cachedRelease *model.Release         // the Kafka release, cached by survey; nil until then
	topicZnodes   map[string]model.Znode // the topic znodes read by the last survey
	surveyed      *state.Cluster         // the result of the last survey

	reading *progress.Task // progress of the znode reads; may be nil

	shrunk   []shrinking // the partitions that will have fewer replicas
	replaced []string    // running reassignments whose target will change
	moved    moveTally
	skipped  int // number of partitions excluded from the election
}

// newDraft begins a plan. Every change needs a cluster with a ZooKeeper controller. The operator
// confirms it by typing the subject or, if that is empty, the cluster's id.
func (p *Planner) newDraft(what, subject string) *draft {
	d := p.newDraftAllowingKRaft(what, subject)
	d.checkController()
	return d
}

// newDraftAllowingKRaft is start for a change that a cluster with a KRaft controller needs, too.
func (p *Planner) newDraftAllowingKRaft(what, subject string) *draft {
	d := &draft{planner: p, plan: &Plan{effects: newEffects()}}
	d.plan.Number, d.plan.What, d.plan.Source, d.plan.Context = p.planCount.Add(1), what, p.Name, p.Settings.Context
	if z := d.get(model.ClusterIDPath); !z.Missing {
		if id, err := model.DecodeClusterID(z.Path, z.Data); err == nil {
			d.plan.ClusterID = id
		} else {
			d.warn("the cluster's id is unknown: %v", err)
		}
	}
	d.plan.Confirm = cmp.Or(subject, d.plan.ClusterID, "cluster")
	return d
}

// checkController refuses clusters that belong to a KRaft controller.
func (d *draft) checkController() {
	const what = "the cluster is not controlled by KRaft"
	read := d.getAll(model.ControllerEpochPath, model.ControllerPath) // in this order, or the epoch could be a later controller's
	z := read[1]
	d.epochZnode = &read[0]
	if d.err != nil {
		return
	}
	if z.Missing {
		d.check(what, true, "it has no controller at the moment")
		d.warn("there is no controller at the moment, so nothing will happen until one is elected")
	} else if reg, err := model.DecodeControllerRegistration(z.Path, z.Data); err != nil {
		d.check(what, false, "%v", err)
	} else if reg.IsKRaft() {
		d.check(what, false, "KRaft controller %d (epoch %d) has taken over, so a change in ZooKeeper would either be ignored or break "+
			"the migration. Use Kafka's own tools", reg.Broker, reg.KRaftEpoch)
	} else {
		d.check(what, true, "broker %d is the controller", reg.Broker)
	}
	if m := d.get(model.MigrationPath); !m.Missing && d.err == nil {
		d.warn("a migration to KRaft has begun (%s exists)", model.MigrationPath)
	}
}

// finish is the finished plan.
func (d *draft) finish() (*Plan, error) {
	if d.err != nil {
		return nil, d.err
	}
	p := d.plan
	if p.Refused() != "" || p.Nothing != "" && p.follower == nil {
		p.clearActions()
	}
	if len(p.Writes) > 0 || p.Ask != nil {
		d.warnOfBrokers()
	}
	if len(p.Writes) > 0 {
		d.requireSameEpoch()
		d.addNote("kstate writes directly to ZooKeeper, which bypasses the brokers' policies and Kafka's ACLs")
	}
	return p, nil
}

func (d *draft) refused() bool { return d.err != nil || d.plan.Refused() != "" }

func (d *draft) check(what string, ok bool, saw string, args ...any) bool {
	if d.err == nil {
		d.plan.Checks = append(d.plan.Checks, model.PlanCheck{What: what, OK: ok, Saw: fmt.Sprintf(saw, args...)})
	}
	return ok && d.err == nil
}

// pass records a precondition that holds.
func (d *draft) pass(what, evidence string, args ...any) { d.check(what, true, evidence, args...) }

// refuse records a precondition that doesn't hold, which refuses the plan.
func (d *draft) refuse(what, reason string, args ...any) { d.check(what, false, reason, args...) }

func (d *draft) addNote(format string, args ...any) {
	d.plan.Notes = append(d.plan.Notes, fmt.Sprintf(format, args...))
}

func (d *draft) do(c *model.Call) model.Result {
	if conn, live := d.planner.Source.(*zkwatch.Conn); live && d.reading != nil {
		return conn.DoCounting(c, d.reading.Add)
	}
	return d.planner.Source.Do(c)
}

func (d *draft) call(ops ...model.Op) []model.OpResult {
	if d.err != nil || len(ops) == 0 {
		return make([]model.OpResult, len(ops))
	}
	r := d.do(&model.Call{Purpose: "plan", Ops: ops})
	if len(r.Ops) != len(ops) {
		d.err = &ReadError{ops[0].Path, r.Code}
		return make([]model.OpResult, len(ops))
	}
	for i := range r.Ops {
		if c := r.Ops[i].Code; c != model.CodeOK && c != model.CodeNoNode && d.err == nil {
			d.err = &ReadError{ops[i].Path, c}
		}
	}
	return r.Ops
}

// get reads one znode; it is Missing if there is none.
func (d *draft) get(path string) model.Znode { return d.getAll(path)[0] }

func (d *draft) getAll(paths ...string) []model.Znode {
	ops := make([]model.Op, len(paths))
	for i, path := range paths {
		ops[i] = model.Op{Kind: model.OpGet, Path: path}
	}
	results := d.call(ops...)
	out := make([]model.Znode, len(paths))
	for i, path := range paths {
		out[i] = model.Znode{Path: path, Data: results[i].Data, Stat: results[i].Stat, Missing: results[i].Code == model.CodeNoNode || d.err != nil}
	}
	return out
}

func (d *draft) children(path string) []string {
	names := slices.Clone(d.call(model.Op{Kind: model.OpChildren, Path: path})[0].Children)
	slices.Sort(names)
	return names
}

// create plans a new znode. Its parents must exist or be planned.
func (d *draft) create(path string, data []byte) {
	d.plan.Writes = append(d.plan.Writes, model.PlannedWrite{Op: model.Op{Kind: model.OpCreate, Path: path, Data: data},
		Before: model.Znode{Path: path, Missing: true}, ACL: d.aclFor(path)})
}

// set plans new data for a znode that still has the version that was read.
func (d *draft) set(before model.Znode, data []byte) {
	d.plan.Writes = append(d.plan.Writes, model.PlannedWrite{Op: model.Op{Kind: model.OpSet, Path: before.Path, Version: before.Stat.Version, Data: data}, Before: before})
}

// delete plans to delete a znode that still has the version that was read.
func (d *draft) delete(z model.Znode) {
	d.plan.Writes = append(d.plan.Writes, model.PlannedWrite{Op: model.Op{Kind: model.OpDelete, Path: z.Path, Version: z.Stat.Version}, Before: z})
}

// requireUnchanged lets the whole plan fail if the znode has changed.
func (d *draft) requireUnchanged(z model.Znode) {
	d.plan.Writes = append(d.plan.Writes, model.PlannedWrite{Op: model.Op{Kind: model.OpCheck, Path: z.Path, Version: z.Stat.Version}, Before: z})
}

// requireSameEpoch lets the write fail if another controller has taken over since the plan, a KRaft controller above all.
func (d *draft) requireSameEpoch() {
	if d.epochZnode != nil && !d.epochZnode.Missing && !hasOp(d.plan, model.OpCheck, model.ControllerEpochPath) {
		d.requireUnchanged(*d.epochZnode)
	}
}

// createParents plans the missing parents of a path. Brokers create them when they start.
func (d *draft) createParents(path string) {
	parent := model.ParentPath(path)
	if parent == "/" || parent == "" || !d.get(parent).Missing || d.err != nil {
		return
	}
	d.createParents(parent)
	d.create(parent, nil)
}

// maxRequest is what a ZooKeeper server accepts as one transaction by default, with room
// for the frame.
const maxRequest = 1_000_000

const splitTheChange = "split the change"

// checkSize refuses a transaction that is too large. advice says how to make it smaller.
func (d *draft) checkSize(advice string) {
	size := 0
	for i := range d.plan.Writes {
		size += len(d.plan.Writes[i].Op.Data) + len(d.plan.Writes[i].Op.Path) + 128
	}
	if size > maxRequest {
		d.check("the change fits in one "+
			"ZooKeeper transaction", false, "the change is %d bytes, but ZooKeeper accepts only 1048575 at once (jute.maxbuffer): %s", size, advice)
	}
}

// brokers are those that are up, by id. kstate's own controller is none, although it may be registered.
// If a registration cannot be read, the broker has no rack.
func (d *draft) brokers() []model.Broker {
	if d.cachedBrokers != nil {
		return d.cachedBrokers
	}
	var paths []string
	var out []model.Broker
	role := d.get(model.ControllerPath)
	controller, _ := model.DecodeControllerRegistration(role.Path, role.Data) // checkController reports an error
	for _, name := range d.children(model.BrokerIDsPath) {
		if id, ok := model.ParseID(name); ok && !(controller.Outsider && id == controller.Broker) {
			paths = append(paths, model.BrokerIDPath(id))
			out = append(out, model.Broker{ID: id})
		}
	}
	for i, z := range d.getAll(paths...) {
		if reg, err := model.DecodeBroker(z.Path, z.Data); err == nil && !z.Missing {
			out[i].Rack = reg.Rack
		}
	}
	slices.SortFunc(out, func(a, b model.Broker) int { return int(a.ID) - int(b.ID) })
	d.cachedBrokers = out
	return out
}

// readExistingTopic reads a topic that must exist.
func (d *draft) readExistingTopic(topic string) (z model.Znode, a model.TopicAssignment, ok bool) {
	z = d.get(model.TopicPath(topic))
	if z.Missing {
		return z, a, d.check("topic "+topic+" exists", false, "there is no topic %s%s", topic, d.suggestTopics(topic))
	}
	d.plan.effects.topics[topic] = z.Stat.Czxid
	a, present, err := model.DecodeTopic(z.Path, z.Data)
	switch {
	case err != nil:
		return z, a, d.check("topic "+topic+" exists", false, "%v", err)
	case !present:
		return z, a, d.check("topic "+topic+" exists", false, "the controller sees no partitions of %s, because %s is not JSON", topic, z.Path)
	}
	return z, a, d.check("topic "+topic+" exists", true, "%s, %s at version %d", model.Plural(len(a.Partitions), "partition"), z.Path, z.Stat.Version)
}

// suggestTopics names topics that the operator may have meant.
func (d *draft) suggestTopics(topic string) string {
	var near []string
	for _, name := range d.children(model.TopicsPath) {
		if strings.EqualFold(name, topic) || model.TopicNamesCollide(name, topic) || len(topic) > 2 && strings.HasPrefix(name, topic[:3]) {
			near = append(near, name)
		}
	}
	if len(near) == 0 {
		return ""
	}
	const shown = 5
	return "; did you mean " + strings.Join(near[:min(len(near), shown)], ", ") + "?"
}

// checkNotBeingDeleted checks that the topic is not being deleted.
func (d *draft) checkNotBeingDeleted(topic string) bool {
	const what = "the topic is not being deleted"
	z := d.get(model.DeleteTopicPath(topic))
	if z.Missing {
		return d.check(what, true, "%s does not exist", z.Path)
	}
	return d.check(what, false, "topic %s is being deleted. Wait until it is gone, or see what is blocking it: "+
		"kstate why %s", topic, model.Subject{Kind: model.TopicSubject, Topic: topic}.Arguments())
}

func (p *Planner) randomID() (id model.Uuid) {
	if p.Draw != nil {
		return p.Draw()
	}
	_, _ = cmp.Or(p.random, rand.Reader).Read(id[:]) // never fails
	return id
}
