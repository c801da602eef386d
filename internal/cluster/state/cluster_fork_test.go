package state

import (
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/config"
	"kstate/internal/testkit/property"
	"kstate/model"
)

func TestAForkAndItsOriginalGoTheirOwnWays(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		change := func(clusters ...*Cluster) {
			for range rapid.IntRange(0, 30).Draw(t, "changes") {
				z := drawZnode(t)
				for _, s := range clusters {
					s.Apply(z)
				}
			}
		}
		original, likeOriginal, likeFork := NewCluster(DefaultConfig()), NewCluster(DefaultConfig()), NewCluster(DefaultConfig())
		change(original, likeOriginal, likeFork)
		fork := original.Fork()
		change(fork, likeFork)
		change(original, likeOriginal)
		change(fork, likeFork)
		if have, want := picture(original)+picture(fork), picture(likeOriginal)+picture(likeFork); have != want {
			t.Fatalf("%s\nwant\n%s", have, want)
		}
	})
}

// A map that is added to Cluster must be added to Fork.
func TestAForkSharesNoMap(t *testing.T) {
	s := ClusterOf(loadFile(t, reportFiles(t)[0]).Snapshot())
	original, fork := reflect.ValueOf(*s), reflect.ValueOf(*s.Fork())
	for i := range original.NumField() {
		if f := original.Field(i); f.Kind() == reflect.Map && !f.IsNil() && f.Pointer() == fork.Field(i).Pointer() {
			t.Errorf("both have the same %s", original.Type().Field(i).Name)
		}
	}
}

func TestAnotherConfigIsAsIfItHadAlwaysBeen(t *testing.T) {
	configs := []Config{DefaultConfig(), DefaultConfig().With(config.OfFile("", map[string]string{config.DeleteTopicEnable: "false"})), DefaultConfig(), DefaultConfig()}
	configs[2].Inferred.Release, configs[3].DualWrite = model.Release{}.Since(model.IBP_2_4_IV0), true
	for _, name := range reportFiles(t) {
		snap := loadFile(t, name).Snapshot()
		s := ClusterOf(snap)
		for _, c := range append(configs, configs[0]) {
			snap.Config = c
			if s.SetConfig(c); picture(s) != picture(ClusterOf(snap)) {
				t.Fatalf("%s with %+v:\n%s\nwant\n%s", name, c, picture(s), picture(ClusterOf(snap)))
			}
		}
	}
}
