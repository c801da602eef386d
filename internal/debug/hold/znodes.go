package hold

import (
	"cmp"

	"kstate/engine"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// This file reads the local copy of the cluster's znodes (see Options.Znodes). That needs no I/O, but
// the copy may lag slightly behind the controller.

// tree returns the cluster's znodes. It returns an empty tree if they are unknown, for example when
// kstate runs without the dashboard.
func (h *Hold) tree() *znodes.Tree {
	if h.opt.Znodes != nil {
		if t, ok := h.opt.Znodes().(*znodes.Tree); ok {
			return t
		}
	}
	return new(znodes.New())
}

func (h *Hold) znode(path string) model.Znode { return h.tree().Znode(path) }

// Children returns the znode at path so that the caller can list or count its children. It returns
// an empty node if the znode is missing or unknown.
func (h *Hold) Children(path string) *znodes.Node {
	return cmp.Or(h.tree().Find(path), &znodes.Node{})
}

// allowsUnclean reports whether the controller may run unclean elections for the topic with the given
// config znode.
func (h *Hold) allowsUnclean(topicConfig model.Znode) bool {
	// The error doesn't matter, because no controller runs an election based on an invalid config.
	allowed, _ := engine.UncleanAllowed(h.engine.Config().BrokerConfig, topicConfig)
	return allowed
}

// isTiered reports whether topic uses tiered storage.
func (h *Hold) isTiered(topic string) bool {
	// The error doesn't matter, because the brokers wouldn't apply an invalid config either.
	z := h.znode(znode.TopicConfigPath(topic))
	config, _ := znode.DecodeConfig(z.Path, z.Data)
	return model.IsOn(config["remote.storage.enable"])
}
