package app

import (
	"errors"

	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// A fork is a copy of a controller at some moment of its history, the fork point. It needs ZooKeeper
// to be as it was then, but the history may not have all of those znodes. A journal has a znode only
// once the controller has read it. A live cluster's znodes come from a mirror, which follows them
// over a separate connection and may lag. The controller's own calls to ZooKeeper fill the gaps:
//
//  1. Start from the znodes that the history has for the fork point, or else from an empty tree.
//  2. Apply the calls before the fork point that those znodes may not reflect.
//  3. Apply the reads after the fork point that still show the earlier state. See lookahead.

// reconstructZnodes sets o.tree to the znodes at the moment of o.fork.
func (o *forkPoint) reconstructZnodes() error {
	if isBroker := o.fork.Engine.Config().Self == nil; isBroker {
		return errors.New("the recorded controller is a broker")
	}
	o.tree = o.znodesBeforeFork()

	// Only a lab with the embedded ZooKeeper records its znodes exactly.
	exact := o.shown.Mode == frame.LabMode && !analysis.IsMirrored(o.shown)
	if !exact {
		newLookahead(o.fork, o.shown, &o.tree, o.lostReplicas).scan()
	}
	if o.tree.Find(znode.TopicsPath) == nil {
		return errNoZnodes
	}
	return nil
}

// znodesBeforeFork returns the znodes as far as the history before the fork point shows them.
func (o *forkPoint) znodesBeforeFork() znodes.Tree {
	records := o.shown.History
	moment := &history.Moment{Znodes: o.shown.Znodes}
	if inThePast := o.fork.Record < records.End(); inThePast {
		moment, _ = records.Moment(o.fork.Record)
	}

	tree, recorded := znodes.Of(moment)
	if !recorded {
		return znodesFromCalls(records, o.fork)
	}
	if analysis.IsMirrored(o.shown) {
		// The mirror may not have seen the controller's latest calls yet.
		analysis.CatchUp(&tree, records, o.fork.Record, o.shown.Now, o.fork.Session)
	}
	return tree
}

// znodesFromCalls builds the znodes from the calls that were replayed to make the fork. That is
// enough, because a controller reads all the znodes that matter when it takes over.
func znodesFromCalls(records history.View, fork *debugger.Fork) znodes.Tree {
	tree := znodes.New()
	for n := fork.From; n < fork.Record; n++ {
		record := records.Record(n)
		if call, ok := record.Step.(*model.Call); ok {
			tree.Learn(call, record.Result, fork.Session)
		}
	}
	return tree
}
