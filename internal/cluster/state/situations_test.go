package state

import (
	"fmt"

	"kstate/internal/config"
	"kstate/model"
)

// This file has more situations that a test can stage on a backlogTree. Most concern the partition t-0.
// For example, b.ask() followed by b.reportStall(2) makes its leader report that broker 2 is not fetching.

// staged returns the cluster of a new backlogTree after the given changes.
func staged(stages ...func(*backlogTree)) *Cluster {
	tree := newBacklogTree()
	for _, stage := range stages {
		if stage != nil {
			stage(tree)
		}
	}
	return tree.cluster()
}

func (b *backlogTree) cluster() *Cluster { return ClusterOf(b.Fork()) }

func (b *backlogTree) kill(id int32) { b.Znodes.Remove(model.BrokerIDPath(id)) }

// answer returns a broker's responses, which the test may change. Call ask first.
func (b *backlogTree) answer(id int32) *BrokerAnswer { return b.Brokers.Brokers[id] }

// observed returns the current version of t-0's state.
func (b *backlogTree) observed() Observed {
	return Observed{Topic: "t", Version: b.Znodes.Find(t0StatePath).Version}
}

func (b *backlogTree) reportStall(follower int32) {
	b.answer(1).Stalls = []Stall{{Observed: b.observed(), Followers: []int32{follower}}}
}

func (b *backlogTree) reportDispute() {
	b.Brokers.Disputes = []ReportedPartition{{Observed: b.observed(), Missing: true}}
}

func (b *backlogTree) setMinISR(path string, n int) {
	b.put(path, fmt.Sprintf(`{"version":1,"config":{%q:"%d"}}`, config.MinISR, n))
}

// recreate replaces t with a new topic of the same name, which has no partition znodes yet.
func (b *backlogTree) recreate() {
	b.Znodes.Remove(model.TopicPath("t"))
	b.assign("t", `"0":[1,2,3]`)
}

// migrate hands the cluster to a KRaft controller.
func (b *backlogTree) migrate() {
	b.put(model.ControllerPath, `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":1}`)
}
