package lab_test

import (
	"sync"
	"testing"
)

// A subtestGroup runs subtests concurrently. Unlike t.Parallel, it isn't limited by -parallel, so it
// suits subtests that mostly wait. The test must call wait before it returns.
type subtestGroup struct {
	t       *testing.T
	running sync.WaitGroup
}

func newSubtestGroup(t *testing.T) *subtestGroup { return &subtestGroup{t: t} }

// start runs a subtest in the background.
func (g *subtestGroup) start(name string, test func(*testing.T)) {
	g.running.Go(func() { g.t.Run(name, test) })
}

// wait waits until all started subtests have ended.
func (g *subtestGroup) wait() { g.running.Wait() }

// A limitedSubtestGroup is like a subtestGroup, but start blocks while too many subtests are running.
type limitedSubtestGroup struct {
	subtestGroup
	slots chan struct{}
}

func newLimitedSubtestGroup(t *testing.T, limit int) *limitedSubtestGroup {
	return &limitedSubtestGroup{subtestGroup: subtestGroup{t: t}, slots: make(chan struct{}, limit)}
}

func (g *limitedSubtestGroup) start(name string, test func(*testing.T)) {
	g.slots <- struct{}{}
	g.running.Go(func() {
		defer func() { <-g.slots }()
		g.t.Run(name, test)
	})
}
