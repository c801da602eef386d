package whatif

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A Copy is a simulated cluster, made up of an in-memory znode tree and a controller that runs against it.
type Copy struct {
	origin        *state.Snapshot
	store         *server.Store
	brokerSession int64 // the session of all brokers
	world         *world.World
	engine        *engine.Engine

	unreadable    []string // znodes that kstate may not read, and that the controller finds empty
	lastRequestID uint64
	firstEventErr error // the first error of an event
	wasElected    bool  // the controller has got the role, for however short
	generatedIDs  map[model.Uuid]bool

	stepCounter   *progress.Task // may be nil
	trace         *stopTrace     // may be nil
	keepsRequests bool           // for the report of TakeOver and Do; they are larger than the controller's memory

	brokers    *brokers   // nil if a new controller takes over, and no broker answers
	membership membership // when the omitted partitions were last updated
}

// NewFailover returns a Copy of f for a new controller to take over. It removes /controller if that
// znode is ephemeral, to simulate the failure of the current controller. It returns a
// *state.MissingFacts if required znodes are unreadable. Any other error means that the tree file's
// config is invalid.
func NewFailover(f *state.Snapshot) (*Copy, error) {
	c, cfg, err := load(f, false)
	if err == nil {
		c.engine = engine.New(cfg)
		c.engine.CoalesceWrites()
	}
	return c, err
}

// ControllerReads are the facts without which there is no copy, but a *state.MissingFacts: kstate's lack of permission is
// not the controller's. Settings that could not be read count as not set; see state.Alternatives.
const ControllerReads = state.AllFacts &^ (state.TopicSettings | state.OtherZnodes)

// load returns a Copy of snap that has no engine yet, along with the config for its controller.
func load(snap *state.Snapshot, withController bool) (*Copy, engine.Config, error) {
	c := &Copy{origin: snap, generatedIDs: map[model.Uuid]bool{}}
	t := snap.Fork().Znodes
	role := t.Znode(model.ControllerPath)
	controller := model.NoLeader
	if id, ok, err := model.DecodeController(role.Path, role.Data); ok && err == nil {
		controller = id
	}
	if role.Stat.EphemeralOwner != 0 && !withController {
		t.Remove(model.ControllerPath)
	}
	c.unreadable = unreadableBelow(t.Find("/"))
	for _, path := range c.unreadable {
		if facts := state.FactsAt(path); facts&ControllerReads != 0 {
			return nil, engine.Config{}, &state.MissingFacts{Facts: facts, Reason: state.PermissionDenied, Path: path}
		}
	}
	c.store, c.brokerSession = server.NewStoreOf(t, server.Options{FirstZxid: 1, Now: func() time.Time { return time.UnixMilli(1) }})
	cfg, err := c.config(controller)
	if err != nil {
		return nil, cfg, err
	}
	c.world = world.New(world.Options{Store: c.store, May: snap.ACLs().May})
	return c, cfg, nil
}

// unreadableBelow returns the paths, relative to parent, of the descendants that could not be read.
// Unlike a tree walk, it avoids building a path for every znode.
func unreadableBelow(parent *znodes.Node) (paths []string) {
	for name, n := range parent.Children() {
		if n.Code != model.CodeOK {
			paths = append(paths, "/"+name)
		}
		for _, below := range unreadableBelow(n) {
			paths = append(paths, "/"+name+below)
		}
	}
	return paths
}

// CountSteps starts a progress task with the given label. The task counts the controller's steps
// until the caller ends it.
func (c *Copy) CountSteps(ctx context.Context, what string) *progress.Task {
	c.stepCounter = progress.Begin(ctx, what, progress.Steps)
	return c.stepCounter
}

// Close stops the simulated controller, if there is one.
func (c *Copy) Close() {
	if c.engine != nil {
		c.engine.Close()
	}
}

// config returns the engine config for the simulated controller. It takes the broker ID from the
// snapshot's config, if set. Otherwise it uses the given ID, which comes from /controller. If that
// is -1, it uses the lowest registered broker ID.
func (c *Copy) config(controller int32) (engine.Config, error) {
	f := c.origin.Config
	id := f.ControllerID
	if id == -1 {
		id = controller
	}
	if id == -1 {
		names, _, _ := c.store.Children(model.BrokerIDsPath)
		var ids []int32
		for _, n := range names {
			if id, ok := model.ParseID(n); ok {
				ids = append(ids, id)
			}
		}
		if len(ids) > 0 {
			id = slices.Min(ids)
		}
	}
	cfg := engine.DefaultConfig(max(id, 0))
	ibp, err := f.Protocol()
	if err != nil {
		return cfg, err
	}
	cfg.IBP, cfg.InterBrokerListener, cfg.DeleteTopicEnable, cfg.AutoRebalance = ibp, f.Listener(), f.DeleteTopicEnable(), false
	cfg.BrokerConfig = engine.WithDynamicSettings(f.BrokerConfig(), id, func(path string) []byte {
		data, _, _ := c.store.Get(path)
		return data
	})
	return cfg, nil
}

// stepLimit is far more than any event on a tree needs.
const stepLimit = 1_000_000_000

var errRestless = errors.New("the controller never becomes idle on this cluster")

// runController steps the controller until it is idle or resigns after a failed takeover. Continuing after
// such a failure would loop forever, because every broker would fail in the same way.
func (c *Copy) runController() error {
	for range stepLimit {
		s, r := c.world.TakeStep(c.engine)
		c.stepCounter.Add(1)
		switch s := s.(type) {
		case nil:
			return nil
		case *model.Send:
			if !c.keepsRequests {
				c.world.Sent = nil
			}
		case *model.Elect:
			c.trace.record(s)
		case *model.Draw:
			c.generatedIDs[r.ID] = true
		case *model.Call:
			c.wasElected = c.wasElected || s.Atomic && !slices.ContainsFunc(r.Ops, func(o model.OpResult) bool { return o.Code != model.CodeOK })
			resigns := slices.ContainsFunc(s.Ops, func(op model.Op) bool { return op.Kind == model.OpDelete && op.Path == model.ControllerPath })
			if resigns && c.engine.TakeoverError() != nil {
				return nil
			}
		case *model.End:
			if s.Err != nil && c.firstEventErr == nil {
				c.firstEventErr = s.Err
			}
		}
	}
	return errRestless
}

// A WriteError reports that the simulated ZooKeeper rejected a write.
type WriteError struct {
	Path string
	Code model.Code
}

func (e *WriteError) Error() string { return fmt.Sprintf("%s: ZooKeeper returned %v", e.Path, e.Code) }

// Conflict reports whether the write failed because the znode already exists, doesn't exist or has
// a different version.
func (e *WriteError) Conflict() bool {
	return e.Code == model.CodeNodeExists || e.Code == model.CodeNoNode || e.Code == model.CodeBadVersion
}

// applyOp performs op on behalf of a ZooKeeper client other than the controller. For a create, it
// first adds any missing parents, which a partial copy may have left out.
func (c *Copy) applyOp(op server.Op) error {
	for i := 1; op.Kind == server.OpCreate && i < len(op.Path); i++ {
		if op.Path[i] == '/' {
			c.store.Apply(0, server.Create(op.Path[:i], nil, server.Persistent))
		}
	}
	r, _ := c.store.Apply(c.brokerSession, op)
	if r.Code != server.OK {
		return &WriteError{op.Path, r.Code}
	}
	return nil
}

// Snapshot returns a snapshot of the simulated cluster's current state.
func (c *Copy) Snapshot() *state.Snapshot {
	snap := c.origin.Fork()
	snap.Znodes, snap.Elections = c.store.Znodes(), 0
	if snap.Znodes.Znode(model.ControllerPath).Stat.EphemeralOwner != 0 { // a real controller uses its broker's session
		snap.Znodes.Edit(model.ControllerPath).Owner = c.brokerSession
	}
	if acl := c.origin.ACL(model.ControllerPath); acl != nil { // the next controller has the identity of the last
		snap.SetACL(model.ControllerPath, acl)
	}
	return snap
}

// stripChroot strips the cluster's chroot from p, if present. Steps may give paths with or without it.
func (c *Copy) stripChroot(p string) string {
	if path, ok := model.StripChroot(c.origin.Chroot, p); ok {
		return path
	}
	return p
}

// sendRequest sends a request to the controller and returns the response. The response is nil if the
// controller sent none, as happens when the request's event fails.
func (c *Copy) sendRequest(a model.Request) (model.Response, error) {
	if election, ok := a.(*model.OperatorElects); ok {
		c.world.Push(election)
		return nil, c.runController()
	}
	c.lastRequestID++
	c.world.Push(&model.Asked{ID: c.lastRequestID, From: "kstate", Request: a})
	if err := c.runController(); err != nil {
		return nil, err
	}
	c.requestOmittedElection(a)
	replies := c.world.Replies
	c.world.Replies = nil
	for _, r := range replies {
		if r.RequestID == c.lastRequestID {
			return r.Response, nil
		}
	}
	return nil, nil
}
