package state

import (
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/config"
	"kstate/internal/testkit/property"
	"kstate/model"
)

// These tests compare clusters by their dumpCluster text. See cluster_random_test.go for that
// function and for drawZnode.

// A fork and its original each get random changes. Each must end up like a reference cluster that got
// the same changes but never shared anything.
func TestForkAndOriginalAreIndependent(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		original := NewCluster(DefaultConfig())
		wantOriginal := NewCluster(DefaultConfig())
		wantFork := NewCluster(DefaultConfig())
		applyRandomChanges(t, original, wantOriginal, wantFork)

		fork := original.Fork()
		applyRandomChanges(t, fork, wantFork)
		applyRandomChanges(t, original, wantOriginal)
		applyRandomChanges(t, fork, wantFork)

		if got, want := dumpCluster(original), dumpCluster(wantOriginal); got != want {
			t.Fatalf("original: got\n%s\nwant\n%s", got, want)
		}
		if got, want := dumpCluster(fork), dumpCluster(wantFork); got != want {
			t.Fatalf("fork: got\n%s\nwant\n%s", got, want)
		}
	})
}

// applyRandomChanges applies the same changes to all the clusters.
func applyRandomChanges(t *rapid.T, clusters ...*Cluster) {
	for range rapid.IntRange(0, 30).Draw(t, "changes") {
		z := drawZnode(t)
		for _, s := range clusters {
			s.Apply(z)
		}
	}
}

// A map that is added to Cluster must be added to Fork.
func TestForkSharesNoMap(t *testing.T) {
	s := ClusterOf(mustLoadFile(t, reportFiles(t)[0]).Snapshot())
	original := reflect.ValueOf(*s)
	fork := reflect.ValueOf(*s.Fork())

	for i := range original.NumField() {
		field := original.Field(i)
		if field.Kind() != reflect.Map || field.IsNil() {
			continue
		}
		if field.Pointer() == fork.Field(i).Pointer() {
			t.Errorf("the fork shares the map %s with the original, want a copy", original.Type().Field(i).Name)
		}
	}
}

func TestSetConfigMatchesDecodingWithThatConfig(t *testing.T) {
	deletionDisabled := DefaultConfig().With(config.OfFile("", map[string]string{config.DeleteTopicEnable: "false"}))
	since24 := DefaultConfig()
	since24.Inferred.Releases = model.ReleaseRange{}.Since(model.IBP_2_4_IV0)
	dualWrite := DefaultConfig()
	dualWrite.DualWrite = true
	configs := []Config{DefaultConfig(), deletionDisabled, since24, dualWrite, DefaultConfig()}

	for _, path := range reportFiles(t) {
		snap := mustLoadFile(t, path).Snapshot()
		s := ClusterOf(snap)
		for _, cfg := range configs {
			snap.Config = cfg
			s.SetConfig(cfg)

			if got, want := dumpCluster(s), dumpCluster(ClusterOf(snap)); got != want {
				t.Fatalf("%s after SetConfig(%+v): got\n%s\nwant\n%s", path, cfg, got, want)
			}
		}
	}
}

// Commands decode a cluster to query its brokers, and then again with the responses.
func TestDecodeReusesTheQueriedCluster(t *testing.T) {
	answers := BrokerAnswers{At: 1, Brokers: map[int32]*BrokerAnswer{
		1: {Contact: Answered, Settings: map[string]string{config.DeleteTopicEnable: "false"}},
	}}
	for _, path := range reportFiles(t) {
		snap := mustLoadFile(t, path).Snapshot()
		queried := ClusterOf(snap)
		answered := snap.WithAnswersFor(queried, answers)

		ofCopy, first, second := ClusterOf(answered.Fork()), ClusterOf(answered), ClusterOf(answered)
		if first != queried || ofCopy == queried || second == queried {
			t.Fatalf("%s: only the first Decode of the snapshot itself may reuse the cluster", path)
		}
		if got, want := dumpCluster(first), dumpCluster(second); got != want {
			t.Fatalf("%s: got\n%s\nwant\n%s", path, got, want)
		}
	}
}
