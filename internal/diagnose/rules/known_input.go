package rules

import (
	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// Memory holds a running controller's in-memory state, for use with OfMemory.
type Memory struct {
	View       *model.View
	Controller model.ControllerStatus
	Config     engine.Config
	Settings   *config.Broker // of the brokers; may be nil
	Channels   []model.Channel
	Now        int64                         // ms since 1970
	Queued     int                           // events not finished, the running one included
	Peek       func(path string) model.Znode // reads a znode; nil if none can be read
}

// input holds the data that a Checker reads. OfCluster and OfMemory fill in the same fields, and
// input.known records which facts are missing.
type input struct {
	view     *model.View
	role     model.ControllerStatus
	settings state.Settings
	known    state.Coverage
	reader   znodeReader
	// znodes has the config, and what only a whole tree or the brokers show. It is empty if nobody has read one.
	znodes *state.Cluster

	// These are zero without state.ControllerMemory.
	channels []model.Channel
	now      int64
	queued   int
}

// knows reports whether the given facts are known for the cluster as a whole. They may still be
// missing for individual topics.
func (in *input) knows(facts state.Facts) bool { return in.known.Missing("")&facts == 0 }

func (in *input) status() model.ControllerStatus { return in.role }

// given returns the known broker configs.
func (in *input) given() *config.Broker { return in.znodes.Config().Settings }

func (in *input) release() model.Release { return in.znodes.Release() }

func (in *input) predates24() bool { return in.znodes.Predates24() }

func (in *input) unclean(topic string) bool { return in.settings.AllowsUnclean(topic, in.role.ID) }

func (in *input) deleteEnabled() bool {
	on, _ := in.znodes.DeletionSwitch()
	return on
}

func (in *input) parseProtocol() model.InterBrokerProtocol {
	if ibp, err := in.znodes.Config().Protocol(); err == nil {
		return ibp
	}
	return model.IBP_3_9_IV0
}

// A znodeReader reads individual znodes.
type znodeReader interface {
	Lookup(path string) state.ZnodeInfo
	Znode(path string) (model.Znode, bool)
	childCount(path string) int
}

type treeReader struct {
	*state.Cluster
	kept func() *keptZnodes
}

func (r treeReader) childCount(path string) int { return len(r.kept().below[path]) }

// A peekReader is a znodeReader that reads znodes on demand through a callback and caches the results.
type peekReader struct {
	peek func(path string) model.Znode // may be nil
	seen map[string]model.Znode
}

func (r peekReader) Znode(path string) (model.Znode, bool) {
	if r.peek == nil {
		return model.Znode{Path: path, Err: "it was not read"}, true
	}
	z, ok := r.seen[path]
	if !ok {
		z = r.peek(path)
		r.seen[path] = z
	}
	return z, !z.Missing
}

func (r peekReader) Lookup(path string) state.ZnodeInfo {
	z, exists := r.Znode(path)
	if z.Err != "" || !exists {
		return state.ZnodeInfo{Err: z.Err}
	}
	return state.ZnodeInfo{Exists: true, Version: &z.Stat.Version}
}

func (r peekReader) childCount(path string) int {
	z, _ := r.Znode(path)
	return int(z.Stat.NumChildren)
}
