package whatif

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Copy is a tree in memory, and a controller that works on it.
type Copy struct {
	file   *state.File
	store  *server.Store
	owner  int64 // the session of all brokers
	world  *world.World
	engine *engine.Engine

	loaded  map[string][]byte // by path without the chroot
	refused []string          // paths, without the chroot, of znodes that could not be read
	asked   uint64
	failed  error // the first error of an event
	needed  string
	elected bool // the controller has got the role, for however short
	drawn   map[model.Uuid]bool

	present *present // nil if a new controller takes over, and no broker answers
}

// NewFailover loads a tree, without its chroot. It leaves out an ephemeral /controller, because
// that controller is the one that has failed. An error means that the config or a path of the
// tree is invalid.
func NewFailover(f *state.File) (*Copy, error) {
	c, cfg, err := load(f, false)
	if err == nil {
		c.engine = engine.New(cfg)
	}
	return c, err
}

// load makes a copy without an engine, and returns the settings that its controller has.
func load(f *state.File, withController bool) (*Copy, engine.Config, error) {
	c := &Copy{file: f, loaded: map[string][]byte{}, drawn: map[model.Uuid]bool{}}
	c.store = server.NewStore(server.Options{FirstZxid: 1, Now: func() time.Time { return time.UnixMilli(1) }})
	c.owner, _ = c.store.CreateSession(time.Hour)
	znodes := make([]server.Znode, 0, len(f.Znodes))
	controller := model.NoLeader // as /controller names it
	for i := range f.Znodes {
		z := &f.Znodes[i]
		path, inside := model.StripChroot(f.Chroot, z.Path)
		if !inside || path == "/" || strings.HasPrefix(path, "/zookeeper") {
			continue
		}
		if path == model.ControllerPath {
			if id, ok, err := model.DecodeController(path, z.Data); ok && err == nil {
				controller = id
			}
			if z.Ephemeral && !withController {
				continue
			}
		}
		n := server.Znode{Path: path, Data: z.Data, Version: z.Version, Czxid: z.Czxid}
		if z.Ephemeral {
			n.Owner = c.owner
		}
		znodes = append(znodes, n)
		if z.Error != "" {
			c.refused = append(c.refused, path)
		}
	}
	if err := c.store.Load(znodes); err != nil {
		return nil, engine.Config{}, err
	}
	c.walk(func(path string, data []byte) { c.loaded[path] = data })
	cfg, err := c.config(controller)
	if err != nil {
		return nil, cfg, err
	}
	c.world = world.New(world.Options{Store: c.store, Fault: c.refuse, May: f.ACLs().May})
	return c, cfg, nil
}

// walk visits the znodes of the cluster, except those of the controller and of brokers.
func (c *Copy) walk(visit func(path string, data []byte)) {
	c.store.Walk("/", func(path string, data []byte, _ server.Stat) bool {
		if path != "/" && !strings.HasPrefix(path, "/zookeeper") && !passedOver(path) {
			visit(path, data)
		}
		return true
	})
}

// Close ends the controller, if there is one.
func (c *Copy) Close() {
	if c.engine != nil {
		c.engine.Close()
	}
}

// config is the configuration of the controller that takes over. Its id is the one in the
// file, or else the one in /controller, or else the lowest registered broker.
func (c *Copy) config(controller int32) (engine.Config, error) {
	f := c.file.Config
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
	ibp, err := model.ParseInterBrokerProtocol(f.InterBrokerProtocol)
	if err != nil {
		return cfg, err
	}
	cfg.IBP, cfg.InterBrokerListener, cfg.DeleteTopicEnable, cfg.AutoRebalance = ibp, f.InterBrokerListener, f.DeleteTopicEnable, false
	cfg.BrokerConfig = engine.WithDynamicSettings(f.BrokerConfig(), id, func(path string) []byte {
		data, _, _ := c.store.Get(path)
		return data
	})
	return cfg, nil
}

// refuse answers calls that need a znode which is missing in the copy because it could
// not be read.
func (c *Copy) refuse(call *model.Call) *model.Result {
	if c.refused == nil {
		return nil
	}
	for i := range call.Ops {
		for _, path := range c.refused {
			if call.Ops[i].Path == path || strings.HasPrefix(call.Ops[i].Path, path+"/") {
				c.needed = path
				r := &model.Result{Ops: make([]model.OpResult, len(call.Ops))}
				for j := range r.Ops {
					r.Ops[j].Code = model.CodeNoAuth
				}
				return r
			}
		}
	}
	return nil
}

// stepLimit is far more than any event on a tree needs.
const stepLimit = 1_000_000_000

var errRestless = errors.New("the controller does not come to rest on this tree")

// run continues until there are no steps and no inputs. It also stops when a controller
// could not take over and has resigned. Otherwise the next broker would fail in the same
// way, again and again.
func (c *Copy) run() error {
	for range stepLimit {
		s, r := c.world.TakeStep(c.engine)
		switch s := s.(type) {
		case nil:
			return nil
		case *model.Draw:
			c.drawn[r.ID] = true
		case *model.Elect:
			c.present.elected(s)
		case *model.Call:
			c.elected = c.elected || s.Atomic && !slices.ContainsFunc(r.Ops, func(o model.OpResult) bool { return o.Code != model.CodeOK })
			resigns := slices.ContainsFunc(s.Ops, func(op model.Op) bool { return op.Kind == model.OpDelete && op.Path == model.ControllerPath })
			if resigns && c.engine.TakeoverError() != nil {
				return nil
			}
		case *model.End:
			if s.Err != nil && c.failed == nil {
				c.failed = s.Err
			}
		}
	}
	return errRestless
}

// apply changes the tree from outside. Parents that are missing are not a part of the copy, and
// are created first. If it fails, the caller has made a mistake.
func (c *Copy) apply(op server.Op) error {
	for i := 1; op.Kind == server.OpCreate && i < len(op.Path); i++ {
		if op.Path[i] == '/' {
			c.store.Apply(0, server.Create(op.Path[:i], nil, server.Persistent))
		}
	}
	r, _ := c.store.Apply(c.owner, op)
	if r.Code != server.OK {
		return fmt.Errorf("%s: ZooKeeper answered %v", op.Path, r.Code)
	}
	return nil
}

// File returns the tree as it now is.
func (c *Copy) File() *state.File {
	f := FileOf(c.store.Znodes(), c.file.Config)
	was := make(map[string]*state.Znode, len(c.file.Znodes))
	for i := range c.file.Znodes {
		was[c.path(c.file.Znodes[i].Path)] = &c.file.Znodes[i]
	}
	for i := range f.Znodes {
		if old := was[f.Znodes[i].Path]; old != nil {
			f.Znodes[i].ACL, f.Znodes[i].Error, f.Znodes[i].Implied = old.ACL, old.Error, old.Implied
		}
	}
	f.DefaultACL = c.file.DefaultACL
	return f
}

// FileOf returns a tree in memory as a tree file. ZooKeeper's own znodes are left out.
func FileOf(t znodes.Tree, config state.Config) *state.File {
	f := &state.File{Config: config}
	t.Walk("/", func(path string, n *znodes.Node) bool {
		if strings.HasPrefix(path, "/zookeeper") {
			return true
		}
		z := state.Znode{Path: path, Data: n.Data, Ephemeral: n.Owner != 0, Version: n.Version, Czxid: n.Czxid}
		if n.Code != model.CodeOK {
			z.Error = n.Code.String()
		}
		f.Znodes = append(f.Znodes, z)
		return true
	})
	slices.SortFunc(f.Znodes, func(a, b state.Znode) int { return strings.Compare(a.Path, b.Path) })
	return f
}

// path is the path of a step without the chroot, with which it may be written.
func (c *Copy) path(p string) string {
	if path, ok := model.StripChroot(c.file.Chroot, p); ok {
		return path
	}
	return p
}

// ask sends a request to the controller and returns the answer. It returns nil if the
// event has failed, since there is no answer then.
func (c *Copy) ask(a model.Request) (model.Response, error) {
	c.asked++
	c.world.Push(&model.Asked{ID: c.asked, From: "kstate", Request: a})
	if err := c.run(); err != nil {
		return nil, err
	}
	replies := c.world.Replies
	c.world.Replies = nil
	for _, r := range replies {
		if r.RequestID == c.asked {
			return r.Response, nil
		}
	}
	return nil, nil
}
