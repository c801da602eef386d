package throttle

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
	"kstate/model"
)

func TestParseRate(t *testing.T) {
	valid := map[string]Rate{
		"50000000": 50_000_000, "50MB": 50_000_000, "50 mb/s": 50_000_000, "50M": 50_000_000,
		"1.5GB": 1_500_000_000, "2KiB": 2048, " 1 ": 1,
	}
	for text, want := range valid {
		if got, err := ParseRate(text); got != want || err != nil {
			t.Errorf("ParseRate(%q) = %d, %v; want %d", text, got, err, want)
		}
		if got, _ := ParseRate(want.Argument()); got != want {
			t.Errorf("%d is printed as %s, which reads as %d", want, want.Argument(), got)
		}
	}

	invalid := []string{"", "0", "0MB", "-1", "0.1", "fast", "50Mb", "50Mbit", "1,5MB", "1e6", "NaN", "9999999999999GB"}
	for _, text := range invalid {
		if got, err := ParseRate(text); err == nil {
			t.Errorf("ParseRate(%q) = %d, want an error", text, got)
		}
	}
}

// apply makes the edits in c.
func (c Configs) apply(edits []Edit) {
	for _, edit := range edits {
		if edit.IsForTopic() {
			c.Topics[edit.Name] = edit.Apply(c.Topics[edit.Name])
			continue
		}
		id, _ := strconv.Atoi(edit.Name)
		c.Brokers[int32(id)] = edit.Apply(c.Brokers[int32(id)])
	}
}

func TestSetWritesWhatKafkasToolWrites(t *testing.T) {
	moves := Moves{}
	moves.Add(model.TP("t", 2), model.ReplicaAssignment{Replicas: []int32{2, 1}}, []int32{1, 3})
	running := model.ReplicaAssignment{Replicas: []int32{4, 1}, Adding: []int32{4}, Removing: []int32{1}}
	moves.Add(model.TP("t", 10), running, []int32{3})
	moves.Add(model.TP("shrinks", 0), model.ReplicaAssignment{Replicas: []int32{1, 2}}, []int32{1})
	configs := Configs{Topics: map[string]Config{}, Brokers: map[int32]Config{}}

	configs.apply(configs.Set(moves, moves.Brokers(), 1000))

	rates := Config{Leader.RateKey(): "1000", Follower.RateKey(): "1000"}
	want := Configs{
		Topics: map[string]Config{
			"t":       {Leader.ListKey(): "10:1,2:1,2:2", Follower.ListKey(): "10:3,2:3"},
			"shrinks": {Leader.ListKey(): "0:1,0:2", Follower.ListKey(): ""},
		},
		Brokers: map[int32]Config{1: rates, 2: rates, 3: rates},
	}
	if !reflect.DeepEqual(configs, want) {
		t.Errorf("got %v, want %v", configs, want)
	}
	if again := configs.Set(moves, moves.Brokers(), 1000); again != nil {
		t.Errorf("setting the same throttle again gives the edits %v", again)
	}
}

// Reassignments start and end in any order, beside a throttle that somebody may have set on purpose.
func TestThrottleLastsExactlyAsLongAsItIsNeeded(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		onPurpose := Config{"retention.ms": "1"}
		for _, side := range Sides {
			if rapid.Bool().Draw(t, "star") {
				onPurpose[side.ListKey()] = allReplicas
			}
		}
		password := Config{"ssl.key.password": "secret"}
		configs := Configs{
			Topics:  map[string]Config{"a": maps.Clone(onPurpose), "b": {}},
			Brokers: map[int32]Config{1: maps.Clone(password), 2: {}},
		}
		running := Moves{}
		end := func(tp model.TopicPartition) {
			delete(running, tp)
			edits := configs.RemovePartitions([]model.TopicPartition{tp}, running)
			configs.apply(slices.Concat(edits, configs.RemoveRates(edits)))
		}

		for range rapid.IntRange(1, 12).Draw(t, "steps") {
			tp := model.TP(rapid.SampledFrom([]string{"a", "b"}).Draw(t, "topic"), rapid.Int32Range(0, 11).Draw(t, "n"))
			if running.Has(tp) {
				end(tp)
			} else {
				running.Add(tp, model.ReplicaAssignment{Replicas: []int32{1}}, []int32{2})
				configs.apply(configs.Set(running, running.Brokers(), 7))
			}

			// Nobody can take the throttle from a running reassignment.
			configs.apply(configs.RemovePartitions(running.Partitions(), running))
			configs.apply(configs.RemoveTopics(running.Topics(), running))
			for tp := range running {
				config := configs.Topics[tp.Topic]
				isListed := slices.Contains(config.entries(Follower), strconv.Itoa(int(tp.Partition))+":2")
				if rate, _ := configs.Brokers[2].Rate(Follower); rate != 7 || !(isListed || config.listsAll(Follower)) {
					t.Fatalf("%s is running without its throttle: %v", tp, configs)
				}
			}
		}
		for _, tp := range running.Partitions() {
			end(tp)
		}

		if !maps.Equal(configs.Topics["a"], onPurpose) || len(configs.Topics["b"]) > 0 {
			t.Fatalf("the topics end as %v, want a as %v and b empty", configs.Topics, onPurpose)
		}
		if _, hasRate := configs.Brokers[1].Rate(Leader); hasRate != onPurpose.ListsAll() {
			t.Fatalf("broker 1 ends as %v beside %v", configs.Brokers[1], onPurpose)
		}

		// Asked by name, the throttle that was set on purpose goes too.
		edits := configs.RemoveTopics([]string{"a"}, running)
		configs.apply(slices.Concat(edits, configs.RemoveRates(edits)))
		if configs.Topics["a"].ListsReplicas() || !maps.Equal(configs.Brokers[1], password) {
			t.Fatalf("after removing all, the configs are %v", configs)
		}
	})
}
