package rules

import (
	"sync"
)

// An actionBuilder builds a Plan for a single operator action, choosing the command that suits the
// cluster. Its methods are in action_*.go.
type actionBuilder struct {
	*knownCluster
	bootstrap func() bootstrapServer // the cached result of findBootstrap
}

func newActionBuilder(c *knownCluster) *actionBuilder {
	ab := &actionBuilder{knownCluster: c}
	ab.bootstrap = sync.OnceValue(ab.findBootstrap)
	return ab
}

// Bootstrap returns a broker address to use in a suggested command, or a placeholder if none is suitable.
func (ab *actionBuilder) Bootstrap() string { return ab.bootstrap().address }
