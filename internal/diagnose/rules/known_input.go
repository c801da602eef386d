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
	OnStandby  bool // kstate control is waiting to be told to take over
	Config     engine.Config
	Settings   *config.Broker // the brokers' configs; may be nil
	Channels   []model.Channel
	Now        int64                         // in Unix milliseconds
	Queued     int                           // the number of unfinished events, including the running one
	Peek       func(path string) model.Znode // reads a znode; nil if znodes can't be read
}

// input holds the data that a Checker reads. OfCluster and OfMemory fill in the same fields, and
// input.known records which facts are missing.
type input struct {
	view     *model.View
	role     model.ControllerStatus
	settings state.Settings
	known    state.Coverage
	reader   znodeReader

	// znodes holds the broker configs, and the facts that come from reading all of ZooKeeper or from
	// querying the brokers. In a Checker from OfMemory, it holds only the configs.
	znodes *state.Cluster

	// These are copied from Memory. They are zero in a Checker from OfCluster.
	onStandby bool
	channels  []model.Channel
	now       int64
	queued    int
}

// knows reports whether the given facts are known for the cluster as a whole. They may still be
// missing for individual topics.
func (in *input) knows(facts state.Facts) bool { return in.known.Missing("")&facts == 0 }

// controllerStatus returns the controller's ID and status.
func (in *input) controllerStatus() model.ControllerStatus { return in.role }

// brokerConfigs returns the known broker configs.
func (in *input) brokerConfigs() *config.Broker { return in.znodes.Config().Settings }

// releases returns the range of Kafka releases that the brokers may be running.
func (in *input) releases() model.ReleaseRange { return in.znodes.Releases() }

func (in *input) brokerTraits() engine.BrokerTraits {
	return in.brokerConfigs().Traits(in.releases(), in.znodes.BrokerAnswers().SettingsOfEach())
}

// predates24 reports whether the controller is known to be older than Kafka 2.4.
func (in *input) predates24() bool { return in.znodes.Predates24() }

// allowsUnclean reports whether the topic allows unclean leader election.
func (in *input) allowsUnclean(topic string) bool {
	return in.settings.AllowsUnclean(topic, in.role.ID)
}

// deleteEnabled reports whether topic deletion is enabled.
func (in *input) deleteEnabled() bool {
	enabled, _ := in.znodes.DeletionSwitch()
	return enabled
}

// parseProtocol returns the inter-broker protocol version, or that of Kafka 3.9 if the config is invalid.
func (in *input) parseProtocol() model.InterBrokerProtocol {
	if ibp, err := in.znodes.Config().Protocol(); err == nil {
		return ibp
	}
	return model.IBP_3_9_IV0
}

// A znodeReader reads individual znodes.
type znodeReader interface {
	// Lookup returns whether a znode exists and, if so, its version.
	Lookup(path string) state.ZnodeInfo
	// Znode returns a znode with its data, or false if the reader has none. A failed read sets Znode.Err.
	Znode(path string) (model.Znode, bool)
	childCount(path string) int
}

// A treeReader is a znodeReader for a cluster whose znodes have already been read.
type treeReader struct {
	*state.Cluster
	indexedZnodes func() *znodeIndex
}

func (r treeReader) childCount(path string) int { return len(r.indexedZnodes().byParent[path]) }

// A peekReader is a znodeReader that reads znodes on demand through a callback and caches the results.
type peekReader struct {
	peek func(path string) model.Znode // nil if znodes can't be read
	seen map[string]model.Znode        // the znodes read so far, by path
}

func (r peekReader) Znode(path string) (model.Znode, bool) {
	if r.peek == nil {
		return model.Znode{Path: path, Err: "it was not read"}, true
	}

	z, cached := r.seen[path]
	if !cached {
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
